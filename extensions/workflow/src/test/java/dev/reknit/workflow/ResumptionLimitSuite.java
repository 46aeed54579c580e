package dev.reknit.workflow;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Key;
import dev.reknit.Retry;
import dev.reknit.Step;
import dev.reknit.Workflow;
import dev.reknit.workflow.internal.StoredRecord;
import dev.reknit.workflow.internal.StoredRun;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A run that has been resumed more than 10,000 times. */
public abstract class ResumptionLimitSuite extends VirtualTimeFixture {
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final int LIMIT = 10_000;

    private final Flows flows = new Flows();

    static final class Flows {
        final AtomicInteger attempts = new AtomicInteger();
        volatile boolean isDown = true;
        volatile int rounds = Integer.MAX_VALUE;

        @Workflow(name = "long")
        @Step
        @Retry(maxRetries = -1, delay = 60_000, jitter = 0)
        void deliver(@Key String event) throws IOException {
            attempts.incrementAndGet();
            if (isDown) {
                throw new IOException("away");
            }
        }

        @Workflow(name = "loop")
        void loop(@Key String key, boolean isLast) {
            for (int i = 0; !isLast && i < rounds; i++) {
                Workflows.sleep(MINUTE);
            }
            if (!isLast) {
                Workflows.continueWith(() -> loop(key, true));
            }
        }
    }

    @BeforeEach
    protected final void serveFlows() {
        Workflows.serve(flows);
    }

    /** Repeats the first wait of a run in one commit, because executing all waits takes quadratic time. */
    private WorkflowRun afterManyWaits(Workflows.Call call) {
        WorkflowRun started = start(call);
        StoredRun template = store.find(started.name(), "k");
        List<StoredRecord> history = store.history(template);
        started.abandon();
        started.delete();
        StoredRun run = new StoredRun(
                template.name(), "k", template.id(), 1, RunState.RUNNING, 0, 0, template.keep(), LIMIT, 0, false, "");
        store.begin(run, history.get(0));
        StoredRecord wait = history.get(1);
        boolean isAttempt = wait.kind() == StoredRecord.Kind.ATTEMPT;
        store.together(() -> {
            for (int i = 1; i <= LIMIT; i++) {
                StoredRecord next = new StoredRecord(
                        i,
                        isAttempt ? 1 : i,
                        wait.kind(),
                        wait.name(),
                        wait.time(),
                        isAttempt ? i : 0,
                        wait.error(),
                        wait.payload());
                store.record(run, next, RunState.RUNNING);
            }
        });
        store.release(run, RunState.WAITING, template.due(), template.reason(), null);
        time.advance(MINUTE);
        assertThat(started.state()).isEqualTo(RunState.BLOCKED);
        assertThat(started.reason()).contains("resumed over 10000 times");
        return started;
    }

    @Test
    public void retriesWithoutALimit_continueAfterAnOperatorsRetry_alsoIfTheNextAttemptFails() {
        WorkflowRun run = afterManyWaits(() -> flows.deliver("k"));
        flows.attempts.set(0);
        run.retry();
        time.advance(MINUTE);
        flows.isDown = false;
        time.advance(MINUTE);
        assertThat(run.state()).isEqualTo(RunState.DONE);
        assertThat(flows.attempts).hasValue(3);
    }

    @Test
    public void endlessLoop_staysBlockedWithoutAnOperator() {
        WorkflowRun run = afterManyWaits(() -> flows.loop("k", false));
        time.advance(Duration.ofDays(1));
        assertThat(run.state()).isEqualTo(RunState.BLOCKED);
    }

    @Test
    public void loopThatWasRepaired_continuesAfterARetry() {
        WorkflowRun run = afterManyWaits(() -> flows.loop("k", false));
        flows.rounds = LIMIT + 2;
        run.retry();
        time.advance(MINUTE.multipliedBy(3));
        assertThat(run.state()).isEqualTo(RunState.DONE);
    }
}
