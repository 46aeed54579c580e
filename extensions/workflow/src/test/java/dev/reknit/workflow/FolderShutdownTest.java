package dev.reknit.workflow;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.launcher.ChildJvm;
import dev.reknit.workflow.internal.StoredRecord;
import dev.reknit.workflow.internal.StoredRun;
import java.io.BufferedReader;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** SIGTERM reaches a process whose runs are in a folder. */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "It has no SIGTERM")
@Tag("integration")
class FolderShutdownTest extends FolderFixture {
    @Test
    void sigterm_recordsTheStepInProgress_andBeginsNothingElse() throws Exception {
        Process node = ChildJvm.java()
                .options("-Dreknit.store.default.folder=" + root.resolve("store"))
                .main(TerminatedNode.class)
                .redirectErrorStream(true)
                .start();
        try (BufferedReader output = node.inputReader()) {
            List<String> startup = output.lines()
                    .takeWhile(line -> !line.contains(TerminatedNode.READY))
                    .toList();
            node.toHandle().destroy();
            assertThat(output.lines()).noneMatch(line -> line.contains("reverted"));
            assertThat(node.waitFor()).as("exit code after %s", startup).isEqualTo(143);
        } finally {
            node.destroyForcibly();
        }

        open("store");
        assertThat(store.isPaused()).isFalse();
        assertResumable("succeeds", "", "work");
        assertResumable("fails", "");
        assertResumable("late", "");
    }

    private void assertResumable(String key, String... records) {
        StoredRun run = store.find("order", key);
        assertThat(run.state()).as(key).isIn(RunState.RUNNING, RunState.WAITING);
        assertThat(run.claims()).as(key).isZero();
        assertThat(store.history(run))
                .as(key)
                .allMatch(each -> each.error().isEmpty())
                .extracting(each -> each.kind() == StoredRecord.Kind.START ? "" : each.name())
                .containsExactly(records);
    }
}
