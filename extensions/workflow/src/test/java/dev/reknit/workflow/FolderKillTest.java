package dev.reknit.workflow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** Kills processes whose runs are in a folder. */
@Tag("integration")
class FolderKillTest extends KillSuite {
    private static final String ENGINE = "dev.reknit.workflow.internal.";

    @TempDir
    Path folder;

    @Override
    protected List<String> arguments() {
        return List.of("-Dreknit.store.default.folder=" + folder, WorkflowNode.class.getName());
    }

    @Test
    void ownerOfAnAbandonedRun_commitsNothing() throws Exception {
        NodeProcess node = launch();
        node.send("stop a before1", "call a 5");
        node.await("stopped", 1);
        assertThat(node.ask("abandon a")).isEqualTo("abandoned");
        node.send("continue");
        node.await("outcome a", 2);
        assertThat(node.ask("balance a")).as("balance of a").isEqualTo("0");
    }

    @Test
    @EnabledIfSystemProperty(named = "reknit.slow", matches = "true")
    void seededDefectThatForgetsAMessage_isDetected() throws Exception {
        seedDefect(
                ENGINE + "execution.Waits", "received.add(Objects.requireNonNull(messageId(record.payload())));", "");
        assertThatThrownBy(this::killAtEachRecordOfAReceiver_losesAndRepeatsNoMessage)
                .hasMessageContaining("messages of");
    }

    @Test
    @EnabledIfSystemProperty(named = "reknit.slow", matches = "true")
    void seededDefectThatIgnoresTheRecordedOrder_isDetected() throws Exception {
        seedDefect(ENGINE + "values.TableOrder", "keys.size() < 2", "keys.size() < 99");
        assertThatThrownBy(this::killsInLoopsOverSetsAndEnumKeyedMaps_changeNoOrder)
                .hasMessageContaining("is blocked");
    }

    @Test
    void seededDefectWithoutFencing_isDetected() throws Exception {
        seedDefect(ENGINE + "FolderRunStore", "throw new FencedException(run);", "");
        assertThatThrownBy(this::ownerOfAnAbandonedRun_commitsNothing).hasMessageStartingWith("[balance of");
    }

    @Test
    @EnabledIfSystemProperty(named = "reknit.slow", matches = "true")
    void seededDefectThatRecordsBeforeTheEffect_isDetected() throws Exception {
        seedDefect(
                ENGINE + "execution.StepCall",
                "staged = null;",
                "if ((outcome = execution.append(resultRecord(null))) != null) return body.call();");
        assertThatThrownBy(this::killAtEachRecordAndInReplay_atomicStepsActOnce_othersRepeatWithTheirKey)
                .hasMessageStartingWith("[balance of");
    }

    @Test
    @EnabledIfSystemProperty(named = "reknit.slow", matches = "true")
    void seededDefectThatSkipsCompensationAfterARestart_isDetected() throws Exception {
        seedDefect(
                ENGINE + "execution.StepCall",
                "execution.undos.push(",
                "if (execution.run.epoch() == 1) execution.undos.push(");
        assertThatThrownBy(this::killAtEachRecordAndInReplay_atomicStepsActOnce_othersRepeatWithTheirKey)
                .hasMessageStartingWith("[refunds of");
    }
}
