package dev.reknit.workflow;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.Checkpoints;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reading the runs of a folder store leaves nothing for a checkpoint to write. */
class IdleShardsTest extends VirtualTimeFixture {
    @TempDir
    Path folder;

    @Override
    protected void configure(Environment empty) {
        empty.configuration().set("reknit.store.default.folder", folder.toString());
    }

    @Test
    void upkeepAndQueries_areNoUnsavedChanges() {
        WorkflowRun run = Workflows.start(() -> office.claim("a"));
        settle();
        assertThat(unsaved()).isPositive();
        Checkpoints.checkpointAll();

        time.advance(Duration.ofSeconds(10));
        assertThat(run.state()).isEqualTo(RunState.WAITING);
        assertThat(Workflows.find("expense", "b")).isEmpty();

        assertThat(unsaved()).isZero();
    }

    private long unsaved() {
        return environment.view().stores().get(0).unsaved();
    }
}
