package dev.reknit.workflow;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Step;
import dev.reknit.Workflow;
import dev.reknit.runtime.Environment;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A run that meets a heap which other code has filled resumes; a step that fills the heap is not repeated. */
@Tag("integration")
class FullHeapTest extends VirtualTimeFixture {
    private final Job job = new Job();

    @TempDir
    Path folder;

    @Override
    protected void configure(Environment empty) {
        empty.configuration().set("reknit.store.default.folder", folder.toString());
    }

    /** The engine meets the error when it records this exception. */
    static final class Huge extends RuntimeException {
        private static final long serialVersionUID = 1;

        @Override
        public String getMessage() {
            throw new OutOfMemoryError("injected");
        }
    }

    static final class Job {
        final AtomicInteger steps = new AtomicInteger();
        volatile Runnable inBody = () -> {};
        volatile Runnable inStep = () -> {};

        @Workflow
        void run() {
            work();
            inBody.run();
            work();
        }

        @Step
        void work() {
            steps.incrementAndGet();
            inStep.run();
        }
    }

    private static Runnable failing(int times, Runnable failure) {
        AtomicInteger left = new AtomicInteger(times);
        return () -> {
            if (left.getAndDecrement() > 0) {
                failure.run();
            }
        };
    }

    private static void fillHeap() {
        throw new OutOfMemoryError("injected");
    }

    private void assertOutcome(RunState state, int steps) {
        Workflows.serve(job);
        WorkflowRun run = start(job::run);
        for (int i = 0; i < 6; i++) {
            time.advance(Duration.ofMinutes(5));
        }
        assertThat(run.state()).isEqualTo(state);
        assertThat(job.steps).hasValue(steps);
    }

    @Test
    void errorBetweenSteps_onlyDelaysTheRun() {
        job.inBody = failing(3, FullHeapTest::fillHeap);
        assertOutcome(RunState.DONE, 2);
    }

    @Test
    void bodyThatFillsTheHeap_isNotReplayedForEver() {
        job.inBody = FullHeapTest::fillHeap;
        assertOutcome(RunState.BLOCKED, 1);
        job.inBody = () -> {};
        time.advance(Duration.ofMinutes(10));
        assertThat(job.steps).hasValue(1);
        Workflows.runs().inState(RunState.BLOCKED).retry();
        settle();
        assertThat(job.steps).hasValue(2);
    }

    @Test
    void errorInAStep_waitsForAnOperator() {
        job.inStep = failing(1, FullHeapTest::fillHeap);
        assertOutcome(RunState.BLOCKED, 1);
    }

    @ParameterizedTest
    @CsvSource({"1, DONE, 3", "99, BLOCKED, 2"})
    void errorWhileAnOutcomeIsRecorded_repeatsTheStepOnce(int errors, RunState state, int steps) {
        job.inStep = failing(errors, () -> {
            throw new Huge();
        });
        assertOutcome(state, steps);
    }
}
