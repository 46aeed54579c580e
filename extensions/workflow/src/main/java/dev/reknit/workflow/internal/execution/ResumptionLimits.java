package dev.reknit.workflow.internal.execution;

import dev.reknit.runtime.Environment;
import dev.reknit.workflow.internal.StoredRecord;
import dev.reknit.workflow.internal.StoredRun;
import dev.reknit.workflow.internal.store.RunReason;
import dev.reknit.workflow.internal.store.WorkflowCode;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Blocks a run that may be crashing its processes, or that is resumed so often that its replays are too costly. Each
 * execution checks these limits before it calls the body.
 */
final class ResumptionLimits {
    /** The limit for the claims of a run since its latest record or release. */
    private static final int MAX_CLAIMS = 5;

    private static final int MAX_RESUMPTIONS = 10_000;
    private static final int WARN_AT_RESUMPTIONS = MAX_RESUMPTIONS / 10;
    private static final String RESUMED_TOO_OFTEN = "it was resumed over " + MAX_RESUMPTIONS + " times";

    private static final long MAX_HEAP_BLOCK_MILLIS = TimeUnit.MINUTES.toMillis(15);

    private static final long MIN_MISFIT_DELAY_MILLIS = 1000;
    private static final long MAX_MISFIT_DELAY_MILLIS = TimeUnit.MINUTES.toMillis(5);

    private ResumptionLimits() {}

    /**
     * Returns when a blocked run is replayed again. The delay equals the time for which the run has been blocked,
     * within a minimum and a maximum.
     *
     * @param first the record of the same block, if the run had it before
     */
    static long nextReplay(@Nullable StoredRecord first, long now) {
        return now
                + Math.clamp(first == null ? 0 : now - first.time(), MIN_MISFIT_DELAY_MILLIS, MAX_MISFIT_DELAY_MILLIS);
    }

    /**
     * Blocks a run until its next replay, because other code may have filled the heap. If a repeated step has again
     * left no record, its own outcome may be too large, so the run then waits for an operator. So does one that makes
     * no progress for long, because its own body may fill the heap.
     */
    static Halt blockForHeap(Execution execution, OutOfMemoryError error) {
        StoredRecord first = execution.history().sameBlock(execution.blockReason(RunReason.NO_HEAP, error));
        boolean isCause = first != null
                && (execution.hasEnteredStep
                        ? execution.unwritten == null
                        : execution.now() - first.time() > MAX_HEAP_BLOCK_MILLIS);
        return isCause
                ? execution.block("it has thrown an error", error)
                : execution.blockUntilReplayed(RunReason.NO_HEAP, error);
    }

    /** Throws a halt if the run exceeds a limit. A cancelled or retried run may exceed that of resumptions. */
    static void check(Execution execution) {
        StoredRun run = execution.run;
        if (run.claims() > MAX_CLAIMS) {
            // A replay finds the step for the operator. It is tried only once, since the body may cause the crashes.
            if (run.claims() == MAX_CLAIMS + 1) {
                Execution replay = new Execution(execution.served, run, execution.background)
                        .verify(execution.records())
                        .execution();
                execution.bugClassifier.noteUnfinished(replay.bugClassifier.unfinished());
            }
            throw execution.block("its process ended " + MAX_CLAIMS + " times without progress", null);
        }
        // Each claim raises the epoch. Once a run was blocked here, only an operator resumes it, so its resumptions are
        // then counted from that block, by their records.
        long resumptions = Math.min(
                run.epoch() - execution.continuation.firstEpoch(),
                execution.history().sinceBlock(RESUMED_TOO_OFTEN));
        if (resumptions > MAX_RESUMPTIONS && !execution.isCancelled() && !execution.isRetried()) {
            throw execution.block(
                    RESUMED_TOO_OFTEN + "; let a loop call Workflows.continueWith, or give a @Retry a longer delay,"
                            + " and retry the run",
                    null);
        }
        if (resumptions == WARN_AT_RESUMPTIONS) {
            Environment environment = execution.engine.environment();
            environment.publish(WorkflowCode.WORKFLOW_REPLAYED_OFTEN.with(run.name(), run.key(), MAX_RESUMPTIONS));
        }
    }
}
