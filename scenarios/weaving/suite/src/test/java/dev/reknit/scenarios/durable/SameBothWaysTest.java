package dev.reknit.scenarios.durable;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.scenarios.BeforeLoading;
import dev.reknit.scenarios.OwnWeaver;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Recovery from a checkpoint and from the journal give the same object, including its unsaved fields. */
@BeforeLoading(BeforeLoading.DURABLE)
@OwnWeaver(OwnWeaver.DURABLE)
@Tag("smoke")
class SameBothWaysTest {
    @TempDir
    private Path folder;

    @ParameterizedTest
    @EnumSource
    void constantsAndTransientFields_areTheSameAfterEitherRecovery(End end) {
        Run run = Run.in(folder);
        Tasks tasks = new Tasks();
        assertThat(tasks.seen()).isEqualTo("new");
        tasks.add("old");
        Checkpoints.checkpoint(tasks);
        tasks.finish("old");
        tasks.add("new");
        run.end(end);
        try (Run next = Run.in(folder)) {
            Tasks again = new Tasks();
            assertThat(again.seen()).isEqualTo("recovered with 2");
            assertThat(again.get("old").status()).isSameAs(Task.Status.DONE);
            assertThat(again.get("new").status()).isSameAs(Task.Status.OPEN);
            again.finish("new");
            assertThat(again.get("new").status()).isSameAs(Task.Status.DONE);
        }
    }
}
