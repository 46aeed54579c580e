package dev.reknit.workflow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.workflow.internal.StoredRecord;
import dev.reknit.workflow.internal.StoredRun;
import dev.reknit.workflow.internal.WorkflowCode;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A loop of long waits is reported at 1,000 resumptions, and blocked above 10,000. */
class ResumptionLimitTest extends FolderFixture {
    @ParameterizedTest
    @ValueSource(ints = {999, 1000, 10_000})
    void withinTheLimit_continues(int resumption) throws Exception {
        prepare(resumption);
        assertThat(run()).isEqualTo("paid a");
        assertThat(events.withCode(WorkflowCode.WORKFLOW_REPLAYED_OFTEN)).hasSize(resumption == 1000 ? 1 : 0);
    }

    @Test
    void aboveTheLimit_blocks_andCanBeCancelled() throws Exception {
        prepare(10_001);
        assertThatThrownBy(this::run).hasMessageContainingAll("blocked", "resumed over 10000 times");
        Workflows.find("script", "k").orElseThrow().cancel();
        assertThatThrownBy(this::run).hasMessageContaining("was cancelled");
        assertThat(script.calls).doesNotContain("pay a");
    }

    /** Writes the history of the loop in one commit, because executing it takes quadratic time. */
    private void prepare(int resumption) throws Exception {
        open("store");
        run();
        StoredRun template = store.find("script", "k");
        StoredRecord start = store.history(template).get(0);
        store.delete(template);
        StoredRun run = new StoredRun(
                "script", "k", template.id(), 1, RunState.RUNNING, 0, 0, template.keep(), resumption - 1, 0, false, "");
        new Ledger().depositAnd(1, () -> {
            store.begin(run, start);
            for (int i = 1; i < resumption; i++) {
                StoredRecord sleep = new StoredRecord(
                        i, i, StoredRecord.Kind.SLEEP, "Workflows.sleep", 0, 0, "", new byte[Long.BYTES]);
                store.record(run, sleep, RunState.RUNNING);
            }
            store.release(run, RunState.WAITING, 0, "", null);
        });
        script.code = () -> {
            for (int i = 1; i < resumption; i++) {
                Workflows.sleep(Duration.ofHours(1));
            }
            return script.pay("a");
        };
    }
}
