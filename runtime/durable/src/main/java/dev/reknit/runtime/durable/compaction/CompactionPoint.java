package dev.reknit.runtime.durable.compaction;

import dev.reknit.FaultToleranceException;
import dev.reknit.runtime.durable.changes.BetweenCalls;
import dev.reknit.runtime.durable.checkpoint.CheckpointReason;
import dev.reknit.runtime.durable.lifecycle.DurableObject;
import dev.reknit.runtime.durable.lifecycle.DurableStore;
import dev.reknit.runtime.journal.LoggedObject;
import dev.reknit.runtime.journal.records.TransactionRecord;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the journal position up to which a compaction may replace records. It must precede every record whose outcome
 * is still open, such as that of a prepared transaction. Used only by the checkpoint writer.
 */
final class CompactionPoint {
    /** The maximum number of attempts of {@link #awaitSettled}. Each waits briefly for the object's lock. */
    private static final int ATTEMPTS = 10;

    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private final DurableStore store;

    /** The last object whose call has not ended in time; null if there is none. */
    private @Nullable DurableObject busy;

    CompactionPoint(DurableStore store) {
        this.store = store;
    }

    /** Returns the object whose call has made {@link #choose} return 0 or an early position; null if there is none. */
    @Nullable
    DurableObject busy() {
        return busy;
    }

    /** Returns a durable position up to which no record can still be committed or cancelled; 0 if there is none. */
    long choose() {
        long position = store.settled() - 1; // The last position up to which the index is complete.
        store.durables().forEach(this::checkpointIfCostly);
        position = Math.max(position, store.storage().first() - 1);
        for (DurableObject each : store.durables()) {
            // A logged command can still be cancelled by the rollback of an enclosing call.
            if (each.calls().replaysCalls() && each.log().last() != 0 && !awaitSettled(each)) {
                return 0;
            }
            LoggedObject logged = store.index().find(each.log().number());
            // Stay before the changes of an atomic call that may still commit.
            long undecided = logged == null ? 0 : logged.undecidedUpTo(position);
            if (undecided != 0 && !isSettledSoon(each)) {
                position = undecided - 1;
            }
        }
        for (TransactionRecord transaction : store.index().transactions().inDoubt()) {
            for (TransactionRecord.Part each : transaction.parts()) {
                position = Math.min(position, each.position() - 1);
            }
        }
        position = Math.min(position, store.index().pendingRemovalsFrom() - 1);
        return position < store.storage().first() - 1 ? 0 : position;
    }

    /**
     * Writes a checkpoint of an object that is costly to compact. Only a live object can turn its commands into a
     * state, and it writes large changes more cheaply than compaction does.
     */
    private void checkpointIfCostly(DurableObject durable) {
        Object self = durable.object();

        if (self != null
                && durable.calls().isCostlyToCompact()
                && durable.context().saves()
                && isSettledSoon(durable)) {
            try {
                durable.checkpointer().writeNow(self, CheckpointReason.LOG_SIZE);
            } catch (FaultToleranceException | IllegalStateException reported) {
                // Without the checkpoint, compaction carries the object's records over.
            }
        }
    }

    /** As {@link #awaitSettled}, where compaction can do without. Only one long call is awaited in vain. */
    private boolean isSettledSoon(DurableObject durable) {
        return (busy == null || BetweenCalls.runAhead(durable.context(), /* maxNanos= */ 0, () -> true))
                && awaitSettled(durable);
    }

    /** Waits until no call is running on an object, and no enclosing call can roll back its changes. */
    private boolean awaitSettled(DurableObject durable) {
        for (int i = 0; i < ATTEMPTS; i++) {
            if (durable.calls().betweenCalls(durable.context()::isSettled)) {
                return true;
            }
            LockSupport.parkNanos(PAUSE_NANOS);
        }
        busy = durable;
        return false;
    }
}
