package dev.reknit.workflow.internal.execution;

import dev.reknit.runtime.Environment;
import dev.reknit.workflow.internal.StoredRun;
import dev.reknit.workflow.internal.store.WorkflowCode;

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

    private ResumptionLimits() {}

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
