package dev.reknit.samples.distributed;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class DistributedFileStoreTest {
    private final StringWriter said = new StringWriter();
    private final CommandLine command = new CommandLine(new DistributedFileStore())
            .setOut(new PrintWriter(said))
            .setErr(new PrintWriter(said));

    @Test
    @EnabledIfSystemProperty(named = "reknit.slow", matches = "true")
    void leadersKilledAndPaused_nothingAcknowledgedIsMissing(@TempDir Path folder) {
        assertThat(command.execute("--rounds", "2", "--folder", folder.toString()))
                .as(said::toString)
                .isZero();
        assertThat(said.toString()).containsPattern("[1-9][0-9]+ files acknowledged, none missing");
    }

    @Test
    void zeroRounds_areRejected() {
        assertThat(command.execute("--rounds", "0")).isEqualTo(2);
        assertThat(said.toString()).contains("--rounds is 0; allowed: 1 to 1000");
    }
}
