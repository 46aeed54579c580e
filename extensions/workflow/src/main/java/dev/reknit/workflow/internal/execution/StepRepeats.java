package dev.reknit.workflow.internal.execution;

import dev.reknit.runtime.internal.TransactionFailures.Origin;
import dev.reknit.runtime.internal.TransactionFailures.Reason;
import dev.reknit.workflow.internal.StoredRun;
import dev.reknit.workflow.internal.store.CommitFailures;
import dev.reknit.workflow.internal.store.RunStore;
import dev.reknit.workflow.internal.store.WorkflowCode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/**
 * Decides whether an atomic step runs again after its own transaction has failed. Thread-safe.
 *
 * <p>A step can end its own connection, as with a statement that outlasts the socket's timeout. Unless the server
 * names the cause, one such loss looks like an outage, so only their number is limited. An outage counts once, however
 * long it lasts, because the store has to release and claim the run before the step runs again.
 */
public final class StepRepeats {
    /** The loss of a connection that is the step's outcome, counted without interruption in this process. */
    private static final int MAX_LOSSES = 5;

    /** How long a count is kept. Its run may have continued in any process. */
    private static final long KEEP_MILLIS = TimeUnit.DAYS.toMillis(1);

    /** A call of a step, identified by the number of records that its run has written, and its item in a map. */
    private record Call(UUID run, long records, int item) {}

    private record Losses(int count, long latestMillis) {}

    private final Map<Call, Losses> losses = new HashMap<>();

    /**
     * Halts if a step's transaction has met a conflict, or an outage of the store's database. A step of a shared run
     * can only commit in that database, so there a conflict in another one is the step's outcome too.
     */
    void haltIfTransient(Execution execution, String step, Throwable failure) {
        List<Reason> reasons = transientReasons(execution.engine.store(), failure);
        if (reasons.isEmpty()) {
            return;
        }
        StoredRun run = execution.run;
        long records = execution.earlierRecords() + execution.history().size();
        if (mayRepeat(
                new Call(run.id(), records, execution.itemPosition()),
                reasons.contains(Reason.LOST_CONNECTION),
                execution.now())) {
            String reason = failure.getClass().getName();
            execution.engine.publish(
                    WorkflowCode.WORKFLOW_STEP_REPEATED.with(run.name(), run.key(), step, reason), failure);
            throw execution.suspendWithDelay(failure);
        }
    }

    /** Returns whether an atomic step has only lost a conflict with another transaction. */
    static boolean isConflict(RunStore store, Throwable failure) {
        List<Reason> reasons = transientReasons(store, failure);
        return CommitFailures.isContention(failure)
                || (!reasons.isEmpty() && reasons.stream().allMatch(each -> each == Reason.CONFLICT));
    }

    private static List<Reason> transientReasons(RunStore store, Throwable failure) {
        return CommitFailures.ofOwnTransaction(failure)
                .filter(each ->
                        (each.reason() == Reason.CONFLICT && !store.isShared()) || store.isReachedBy(each.source()))
                .map(Origin::reason)
                .toList();
    }

    /** Counts a lost connection. Any other failure ends the series. */
    private synchronized boolean mayRepeat(Call call, boolean isLoss, long now) {
        Losses earlier = losses.remove(call);
        if (!isLoss) {
            return true;
        }
        losses.values().removeIf(each -> now - each.latestMillis() > KEEP_MILLIS);
        int count = earlier == null ? 1 : earlier.count() + 1;
        if (count < MAX_LOSSES) {
            losses.put(call, new Losses(count, now));
        }
        return count < MAX_LOSSES;
    }
}
