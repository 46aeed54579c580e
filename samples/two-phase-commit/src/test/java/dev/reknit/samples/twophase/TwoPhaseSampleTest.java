package dev.reknit.samples.twophase;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class TwoPhaseSampleTest {
    @Test
    @Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void killedAtEachStepWithEmbeddedDatabases_participantsAgree(@TempDir Path folder) throws Exception {
        assumeTrue(Boolean.getBoolean("reknit.slow"));
        ByteArrayOutputStream out = new ByteArrayOutputStream();

        boolean right =
                TwoPhaseSample.run(folder, List.of(Step.values()), new PrintStream(out, true, StandardCharsets.UTF_8));

        assertThat(out.toString(StandardCharsets.UTF_8))
                .contains("object [5, 6, 7, 8], orders [5, 6, 7, 8], payments [5, 6, 7, 8], messages [5, 6, 7, 8]");
        assertThat(right).isTrue();
    }
}
