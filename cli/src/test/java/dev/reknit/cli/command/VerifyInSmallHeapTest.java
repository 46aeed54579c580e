package dev.reknit.cli.command;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.cli.ConfiguredStore;
import dev.reknit.cli.Reknit;
import dev.reknit.cli.Shelf;
import dev.reknit.cli.Shop;
import dev.reknit.launcher.ChildJvm;
import dev.reknit.runtime.durable.Checkpoints;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code verify} gives its verdict in a heap that is smaller than an object. */
@Tag("integration")
@Timeout(300)
class VerifyInSmallHeapTest {
    @Test
    void stateLargerThanTheHeap_isNamed_andTheOthersAreRead(@TempDir Path folder) throws Exception {
        ConfiguredStore.in(folder).run(() -> {
            new Shop("bath").sell("tea", 1);
            Shop large = new Shop("london");
            Random random = new Random(1);
            for (int i = 0; i < 512; i++) {
                byte[] note = new byte[64 << 10];
                random.nextBytes(note);
                large.notes.add(note);
            }
            Checkpoints.checkpoint(large);
            new Shop("york").sell("tea", 1);
        });

        Process process = ChildJvm.java()
                .options("-Xmx24m")
                .main(Reknit.class, "verify", folder)
                .redirectErrorStream(true)
                .start();
        try {
            assertThat(new String(process.getInputStream().readAllBytes(), UTF_8))
                    .containsOnlyOnce("skipped")
                    .contains("london", "JAVA_OPTS", "Nothing is wrong.")
                    .doesNotContain("OutOfMemoryError");
            assertThat(process.waitFor()).isZero();
        } finally {
            process.destroyForcibly();
        }
        assertThat(Shelf.run("verify", folder).out())
                .contains("Nothing is wrong.")
                .doesNotContain("skipped");
    }
}
