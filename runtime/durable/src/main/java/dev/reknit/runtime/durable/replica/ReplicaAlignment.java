package dev.reknit.runtime.durable.replica;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.lifecycle.DurableObject;
import dev.reknit.runtime.encoding.compare.StateImage;
import dev.reknit.runtime.redundancy.Aligned;
import dev.reknit.runtime.redundancy.ReplicaPool;
import dev.reknit.runtime.state.ChangeTracker;
import dev.reknit.runtime.state.ChangedObjects;
import dev.reknit.runtime.state.UndoLog;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Gives standbys the state that the object has at the start of one call: from the store if the store has that state,
 * otherwise from the primary. Used by one thread, which holds the lock of the proxy.
 *
 * <p>A hot standby that is merely behind copies the primary, in {@link #synchronizeStandbys} before the call. The store
 * is preferred when the primary's state is suspect: in {@link #prepare} after it has failed, and when voting replicas
 * differ. The pool <i>ejects</i> replicas that keep failing; the others are <i>fit</i>.
 */
final class ReplicaAlignment {
    private final ReplicaSet replicas;
    private final DurableObject durable;
    private final UndoLog log;
    private final boolean isJournaled;

    /** Whether the call is nested in another, which may roll back its changes. */
    private final boolean isEnclosed;

    /** Where a standby got the state from. */
    record Source(String name, long replayed) {
        static final Source OWN = new Source("its own calls", 0);
        static final Source PRIMARY = new Source("the primary", 0);
    }

    ReplicaAlignment(ReplicaSet replicas, UndoLog log, boolean isJournaled) {
        this.replicas = replicas;
        this.durable = replicas.durable();
        this.log = log;
        this.isJournaled = isJournaled;
        this.isEnclosed = log.depth() > 1 || log.transaction() != null;
    }

    /**
     * Resynchronizes the hot standbys that are behind. Copying the state is expensive, so unless the replicas vote,
     * this happens only once enough calls have passed to amortize the previous copy.
     *
     * @param ejectedToo whether to include the standbys that the pool has ejected
     * @return the standbys that can execute the call
     */
    List<Replica> synchronizeStandbys(ReplicaPool.Round round, boolean ejectedToo) {
        replicas.findStrays(); // Marks the standbys that may differ from the primary as behind.
        List<Replica> wanted = replicas.standbys();
        wanted.removeIf(each -> !ejectedToo && !round.isFit(each.number()));
        boolean isCopyAffordable = replicas.isCopyAffordable();
        for (Replica each : wanted) {
            if (isCopyAffordable && !each.isInSync()) {
                try {
                    resynchronize(each);
                } catch (RuntimeException failure) {
                    round.failed(each.number(), failure);
                }
            }
        }
        wanted.removeIf(each -> !each.isInSync());
        return wanted;
    }

    /**
     * Copies the primary's state to a standby that is behind. If the states of the voting replicas differ, none is
     * trusted, and the store is preferred. But if the primary has changes that may still be rolled back, it is copied
     * even then.
     */
    private void resynchronize(Replica behind) {
        Environment environment = replicas.environment();
        long began = environment.clock().nanoTime();
        logUnsavedChanges();
        // The standby gets all changes so far, so they no longer count as a divergence of the primary.
        durable.unsaved().markInSync();
        if (isEnclosed) {
            // The enclosing call may still roll back changes that the standby has copied.
            log.afterwards(() -> durable.unsaved().drift().markDiverged());
        }
        StateImage image = replicas.takeImage(replicas.primary());
        boolean disputed = replicas.votes()
                && replicas.standbys().stream()
                        .anyMatch(each ->
                                each.isInSync() && !replicas.takeImage(each).isSame(image));
        Source source = Source.PRIMARY;
        if (disputed && !primaryMayRollBack()) {
            source = loadFromStoreOrPrimary(behind);
        } else {
            behind.load(image);
        }
        ReplicaPool pool = replicas.pool();
        environment.publish(new Aligned(
                pool.site(),
                pool.name(behind.number()),
                source.name,
                environment.clock().nanoTime() - began));
    }

    /** Prepares a standby to replace the primary. Requires that {@link #primaryMayRollBack} is false. */
    Source prepare(Replica standby) {
        return replicas.isHot() && standby.isInSync() ? Source.OWN : loadFromStoreOrPrimary(standby);
    }

    /** Loads a standby from the store if that has all changes of the primary, and otherwise from the primary. */
    private Source loadFromStoreOrPrimary(Replica standby) {
        logUnsavedChanges();
        // The changes of an enclosing call are known to be in the journal only if this call is journaled.
        if (durable.store().storage().failure() == null
                && !durable.unsaved().pending().hasUnlogged()
                && (isJournaled || !isEnclosed)) {
            return new Source("the store", standby.recoverFromStore(replicas.initialState()));
        }
        standby.load(replicas.takeImage(replicas.primary()));
        return Source.PRIMARY;
    }

    /**
     * Writes the primary's unsaved changes to the journal. A journaled call has already done so at its start. Within an
     * enclosing call, nothing is written.
     */
    private void logUnsavedChanges() {
        if (!isJournaled && !isEnclosed && durable.store().storage().failure() == null) {
            durable.calls().beforeCall(log, log.endPosition());
        }
    }

    /**
     * Returns whether an enclosing or concurrent call has changed the primary and may still roll back that change. Such
     * a rollback would be impossible in a successor of the primary.
     */
    boolean primaryMayRollBack() {
        // The change may be that of a call within one on another object, of this atomic call, or in the undo log.
        return !durable.context().isSettled()
                || (log.transaction() != null && log.transaction() == replicas.changedBy())
                || hasChanged(/* from= */ 0, /* ofPrimary= */ true);
    }

    /** Returns whether another durable object was changed since an index of the undo log. */
    boolean hasChangedOthers(int from) {
        return log.endPosition() > from && hasChanged(from, /* ofPrimary= */ false);
    }

    /** Searches the undo log for a write to the primary or, if not {@code ofPrimary}, to another durable object. */
    private boolean hasChanged(int from, boolean ofPrimary) {
        boolean[] found = {false};
        log.changedSince(from, new ChangedObjects() {
            @Override
            public void changed(Object object) {
                ChangeTracker tracker =
                        ChangeTracker.of(object); // Identifies the durable object of which this is a part.
                if (tracker != null) {
                    boolean isOfPrimary = tracker == durable.unsaved().table().changeTracker();
                    found[0] |= isOfPrimary == ofPrimary;
                }
            }

            @Override
            public void changed(Object collection, @Nullable Object key) {
                changed(collection);
            }

            @Override
            public void copied(Object object) {}
        });
        return found[0];
    }
}
