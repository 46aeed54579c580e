package dev.reknit.runtime.durable.replica;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.lifecycle.DurableObject;
import dev.reknit.runtime.encoding.StateImage;
import dev.reknit.runtime.redundancy.Aligned;
import dev.reknit.runtime.redundancy.ReplicaPool;
import dev.reknit.runtime.state.ChangedObjects;
import dev.reknit.runtime.state.Keeper;
import dev.reknit.runtime.state.UndoLog;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Gives standbys the state that the object has at the start of one call: from the store if the store has that state,
 * otherwise from the primary. Used by one thread, which holds the lock of the proxy.
 *
 * <p>A hot standby that is merely behind copies the primary, in {@link #synchronizeStandbys} before the call. The store
 * is preferred when the primary's state is suspect: in {@link #prepare} after it has failed, and when voting replicas
 * differ.
 */
final class ReplicaAlignment {
    private final ReplicaSet replicas;
    private final DurableObject durable;
    private final UndoLog log;
    private final boolean journaled;

    /** Whether the call is nested in another, which may roll back its changes. */
    private final boolean enclosed;

    /** Where a standby got the state from. */
    record Source(String name, long replayed) {
        static final Source OWN = new Source("its own calls", 0);
        static final Source PRIMARY = new Source("the primary", 0);
    }

    ReplicaAlignment(ReplicaSet replicas, UndoLog log, boolean journaled) {
        this.replicas = replicas;
        this.durable = replicas.durable();
        this.log = log;
        this.journaled = journaled;
        this.enclosed = log.depth() > 1 || log.unit() != null;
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
                    align(each);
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
     * trusted, and the standby loads the state from the store, unless the primary has changes that may still be rolled
     * back.
     */
    private void align(Replica behind) {
        Environment environment = replicas.environment();
        long began = environment.clock().nanoTime();
        logUnsavedChanges();
        // The standby gets all changes so far, so they no longer count as a divergence of the primary.
        durable.unsaved().markInSync();
        if (enclosed) {
            // The enclosing call may still roll back changes that the standby has copied.
            log.afterwards(() -> durable.unsaved().drift().markDiverged());
        }
        StateImage image = replicas.image(replicas.primary());
        boolean disputed = replicas.votes()
                && replicas.standbys().stream()
                        .anyMatch(
                                each -> each.isInSync() && !replicas.image(each).isSame(image));
        Source source = Source.PRIMARY;
        if (disputed && !primaryMayRollBack()) {
            source = restore(behind);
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
        return replicas.isHot() && standby.isInSync() ? Source.OWN : restore(standby);
    }

    /** Loads a standby from the store if that has all changes of the primary, and otherwise from the primary. */
    private Source restore(Replica standby) {
        logUnsavedChanges();
        // The changes of an enclosing call are known to be in the journal only if this call is journaled.
        if (durable.store().storage().failure() == null
                && !durable.unsaved().pending().hasUnlogged()
                && (journaled || !enclosed)) {
            return new Source("the store", standby.restore(replicas.initialState()));
        }
        standby.load(replicas.image(replicas.primary()));
        return Source.PRIMARY;
    }

    /** Writes the primary's unsaved changes to the journal. A journaled call has already done so at its start. */
    private void logUnsavedChanges() {
        if (!journaled && !enclosed && durable.store().storage().failure() == null) {
            durable.calls().beforeCall(log, log.mark());
        }
    }

    /**
     * Returns whether an enclosing or concurrent call has changed the primary and may still roll back that change. Such
     * a rollback would be impossible in a successor of the primary.
     */
    boolean primaryMayRollBack() {
        return !durable.context().isSettled()
                || (log.unit() != null && log.unit() == replicas.changedBy())
                || hasChanged(/* from= */ 0, /* ofPrimary= */ true);
    }

    /** Returns whether another durable object was changed since an index of the undo log. */
    boolean hasChangedOthers(int from) {
        return log.mark() > from && hasChanged(from, /* ofPrimary= */ false);
    }

    /** Searches the undo log for a write to the primary or, if not {@code ofPrimary}, to another durable object. */
    private boolean hasChanged(int from, boolean ofPrimary) {
        boolean[] found = {false};
        log.changedSince(from, new ChangedObjects() {
            @Override
            public void changed(Object object) {
                Keeper keeper = Keeper.of(object);
                if (keeper != null) {
                    boolean isOfPrimary = keeper == durable.unsaved().table().keeper();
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
