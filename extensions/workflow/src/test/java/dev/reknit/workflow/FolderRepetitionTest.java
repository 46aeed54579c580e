package dev.reknit.workflow;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.runtime.Environment;
import dev.reknit.workflow.testing.WorkflowHistories;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The suite in a folder. */
class FolderRepetitionTest extends RepetitionSuite {
    @TempDir
    Path folder;

    @Override
    protected void configure(Environment empty) {
        empty.configuration().set("reknit.store.default.folder", folder.toString());
    }

    @Test
    void renamedField_failsTheReplayBeforeADeployment() {
        script.code = () -> Payments.price().toString();
        start(this::run);
        store.setPaused(true);
        record("k", beforeTheRename(new Renamed(80)));

        assertThatThrownBy(() -> WorkflowHistories.replayUnfinished(folder))
                .hasMessageContainingAll("script k", "@FormerNames(\"former\")");
    }
}
