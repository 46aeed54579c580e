package dev.reknit.workflow.internal.execution;

import dev.reknit.workflow.internal.StoredRecord;
import dev.reknit.workflow.internal.StoredRecord.Kind;
import dev.reknit.workflow.internal.store.RunReason;
import java.util.Objects;

/**
 * Stops a replay whose code reaches something other than the next record of the history. The run is blocked, with one
 * exception: if this code lacks a patch, the other processes of a shared store first get a chance to claim the run.
 */
final class Mismatches {
    private Mismatches() {}

    /** Returns the halt to throw. {@code found} names the call that the code has reached, for the operator. */
    static Halt halt(Execution execution, String found) {
        StoredRecord record = Objects.requireNonNull(execution.history().peek());
        if (record.kind() == Kind.PATCH) {
            return handOverOrBlock(
                    execution,
                    RunReason.MISMATCH + "the " + record.name() + ", which the code lacks; deploy code that has it");
        }
        String remedy = execution.order.hasUnorderedTable()
                ? "; a set or map of the run has another order in each process, so a restart may help. If the code has changed, restore it"
                : "; restore the old code, and put the change under Workflows.patched or into another version";
        String expected = record.name() + " at position " + record.position();
        return execution.blockAsMisfit(
                RunReason.MISMATCH + expected + ", but the code reaches " + found + remedy, null);
    }

    /** Leaves the run to other processes, unless it has already been blocked for the same problem. */
    private static Halt handOverOrBlock(Execution execution, String problem) {
        boolean mayHandOver = !execution.onlyReplays()
                && execution.engine.store().isShared()
                && execution.history().sameBlock(RunReason.MISFIT + problem) == null;
        Halt handover = mayHandOver ? execution.patches.handOver() : null;
        return handover != null ? handover : execution.blockAsMisfit(problem, null);
    }
}
