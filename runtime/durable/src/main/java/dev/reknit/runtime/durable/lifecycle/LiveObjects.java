package dev.reknit.runtime.durable.lifecycle;

import dev.reknit.runtime.durable.checkpoint.Checkpointer;
import dev.reknit.runtime.durable.context.ObjectState;
import dev.reknit.runtime.durable.format.FormerNameResolver;
import dev.reknit.runtime.durable.pack.Identity;
import dev.reknit.runtime.state.UndoLog;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Maps each identity in a store to its live object. Two objects with one identity would overwrite each other's changes,
 * so the second is rejected. The first is never closed in its favour, because the application may still use it, which
 * only the garbage collector can determine. Thread-safe.
 *
 * <p>A {@link DurableObject} refers to much of its state, so it is held weakly here, and strongly by the application's
 * object. While a changed object has to be saved, its {@link Checkpointer} pins both.
 *
 * <p>A claim lasts from {@link #claim}, at the end of the constructor, until {@link #leave}, or until the object is
 * collected. Before a new object is rejected, the holder of its identity is saved and unpinned, and a garbage
 * collection is requested, in case only the pin has kept the holder alive.
 *
 * <p>A deletion or removal reserves identities by {@link #reserve}, closes their objects, logs its record, and calls
 * {@link #free}. A claim waits meanwhile, so that no new object recovers the state that is being deleted.
 */
public final class LiveObjects {
    private final FormerNameResolver resolver;
    private final Map<Identity, WeakReference<DurableObject>> durables = new ConcurrentHashMap<>();

    /** The identities that are being deleted, each with a future that completes when it can be claimed again. */
    private final Map<Identity, CompletableFuture<@Nullable Void>> beingDeleted = new ConcurrentHashMap<>();

    private final ReferenceQueue<DurableObject> collected = new ReferenceQueue<>();

    /** A weak reference that retains the identity, so that its map entry can be removed after the collection. */
    private final class Claim extends WeakReference<DurableObject> {
        private final Identity identity;

        Claim(DurableObject durable) {
            super(durable, collected);
            identity = durable.identity();
        }
    }

    LiveObjects(FormerNameResolver resolver) {
        this.resolver = resolver;
    }

    /**
     * Claims the identity of an object. A conflict may be temporary, so the claim is tried again after a garbage
     * collection, and after a deletion.
     *
     * @return the identity of a conflicting object that may still be in use; null if the claim succeeded
     */
    public @Nullable Identity claim(DurableObject durable) {
        Identity conflict = tryClaim(durable);
        // The conflicting object may be garbage. If the runtime constructs the new one, it reuses the old one instead.
        if (conflict != null && Activation.of(conflict) == null) {
            boolean isCollected = saveAndCollect(conflict);
            if (isCollected) {
                conflict = tryClaim(durable);
            }
        }
        CompletableFuture<@Nullable Void> deletion = beingDeleted.get(durable.identity());
        if (conflict != null && deletion != null) {
            deletion.join();
            return claim(durable);
        }
        // The conflict may have been a deletion that ended just before the lookup above.
        return conflict == null ? null : tryClaim(durable);
    }

    /**
     * Tries to claim the identity. Returns null on success, and otherwise the conflicting identity, which may be in the
     * middle of a deletion.
     */
    private @Nullable Identity tryClaim(DurableObject durable) {
        Identity claimed = durable.identity();
        Identity renamed = aliveUnderAnotherName(durable);
        if (renamed != null) {
            return renamed;
        }
        removeCollectedClaims();
        Activation activation = Activation.of(claimed);
        WeakReference<DurableObject> newClaim = new Claim(durable);
        WeakReference<DurableObject> current =
                durables.compute(claimed, (identity, other) -> takeOver(other, durable, activation) ? newClaim : other);
        return current == newClaim ? null : claimed;
    }

    /** Returns the identity under which the same object is alive with a former or a newer class name; null if none. */
    private @Nullable Identity aliveUnderAnotherName(DurableObject durable) {
        Identity claimed = durable.identity();
        for (String each : durable.type().formerNames()) {
            if (alive(claimed.named(each)) != null) {
                return claimed.named(each);
            }
        }
        Identity successor = resolver.successor(claimed);
        return successor != null && alive(successor) != null ? successor : null;
    }

    private void removeCollectedClaims() {
        for (Object each = collected.poll(); each != null; each = collected.poll()) {
            durables.remove(((Claim) each).identity, each);
        }
    }

    /**
     * Passes an identity to a new object if it is free, and returns whether it was. Runs atomically, within the update
     * of the map entry.
     *
     * @param activation null if the application constructs the new object, and not the runtime
     */
    private boolean takeOver(
            @Nullable WeakReference<DurableObject> current, DurableObject claimant, @Nullable Activation activation) {
        DurableObject holder = current == null || isGone(current) ? null : current.get();
        Object applicationObject = holder == null ? null : holder.context().proxy(); // Null once it is collected.
        if (holder != null && applicationObject != null) {
            boolean hasGivenWay = isAbandoned(holder) || closeIfProvisional(holder, claimant, activation);
            if (!hasGivenWay) {
                if (activation != null && !beingDeleted.containsKey(claimant.identity())) {
                    activation.lostTo(applicationObject); // The runtime reuses the holder instead.
                }
                return false;
            }
        }
        if (beingDeleted.containsKey(claimant.identity())) {
            return false;
        }
        if (holder != null) {
            holder.context().setHoldsIdentity(false);
        }
        claimant.context().setHoldsIdentity(true);
        return true;
    }

    /** Returns whether a failed rollback has closed an object, and it has stopped writing. */
    private static boolean isAbandoned(DurableObject holder) {
        return holder.context().isReplaceable()
                && !holder.lock().isLocked()
                && !holder.checkpointer().isRequested();
    }

    /**
     * Closes the holder in favour of the claimant if it is provisional: constructed by a container or a recovery, and
     * still unused. Returns whether it was closed.
     */
    private static boolean closeIfProvisional(
            DurableObject holder, DurableObject claimant, @Nullable Activation activation) {
        boolean mayReplace = activation == null || activation.replacesProvisional();
        return mayReplace && holder.origin().givesWay(claimant); // Closes the holder if it returns true.
    }

    /**
     * Returns whether an object has become unreachable. Saves its changes first, since they pin it. This thread must
     * hold no reference to it meanwhile.
     */
    private boolean saveAndCollect(Identity identity) {
        return trySaveAndUnpin(identity) && ReachabilityCheck.hasTaken(() -> isGone(durables.get(identity)));
    }

    /** Returns whether the holder is gone, or is now saved and unpinned. Saves nothing during a call. */
    private boolean trySaveAndUnpin(Identity identity) {
        DurableObject durable = alive(identity);
        if (durable == null) {
            return true;
        }
        boolean isInCall = UndoLog.current() != null || durable.lock().isHeldByCurrentThread();
        return !isInCall && durable.checkpointer().unpin();
    }

    private static boolean isGone(@Nullable WeakReference<DurableObject> reference) {
        if (reference == null || reference.refersTo(null)) {
            return true;
        }
        DurableObject durable = reference.get();
        return durable == null || durable.context().isGone();
    }

    /** Returns the live object with an identity, or null. */
    public @Nullable DurableObject alive(Identity identity) {
        WeakReference<DurableObject> reference = durables.get(identity);
        DurableObject durable = reference == null ? null : reference.get();
        return durable == null || durable.context().isGone() ? null : durable;
    }

    /** Releases the identity of an object that was closed, or whose construction failed. */
    public void leave(DurableObject durable) {
        durable.context().setHoldsIdentity(false);
        durables.computeIfPresent(
                durable.identity(), (identity, current) -> current.refersTo(durable) ? null : current);
    }

    /** Returns the live objects. */
    List<DurableObject> all() {
        durables.values().removeIf(LiveObjects::isGone);
        List<DurableObject> all = new ArrayList<>();
        for (WeakReference<DurableObject> each : durables.values()) {
            DurableObject durable = each.get();
            if (durable != null) {
                all.add(durable);
            }
        }
        return all;
    }

    // ---- deletions

    /**
     * Reserves identities for a deletion, so that they cannot be claimed.
     *
     * @return the objects with those identities that are alive or under construction
     */
    List<DurableObject> reserve(Collection<Identity> identities) {
        CompletableFuture<@Nullable Void> freed = new CompletableFuture<>();
        List<DurableObject> alive = new ArrayList<>();
        for (var other = tryReserve(identities, freed); other != null; other = tryReserve(identities, freed)) {
            other.join();
        }
        for (Identity each : identities) {
            // Unlike get, compute waits for a concurrent tryClaim that may have missed the reservation.
            WeakReference<DurableObject> reference = durables.compute(each, (identity, current) -> current);
            DurableObject durable = reference == null ? null : reference.get();
            if (durable != null) {
                alive.add(durable);
            }
        }
        return alive;
    }

    /**
     * Reserves all identities, and returns null. If another deletion has reserved one of them, reserves none, and
     * returns the future of that deletion.
     */
    private synchronized @Nullable CompletableFuture<@Nullable Void> tryReserve(
            Collection<Identity> identities, CompletableFuture<@Nullable Void> freed) {
        for (Identity each : identities) {
            CompletableFuture<@Nullable Void> other = beingDeleted.get(each);
            if (other != null) {
                return other;
            }
        }
        identities.forEach(each -> beingDeleted.put(each, freed));
        return null;
    }

    /**
     * Ends the reservation of identities, so that new objects can claim them. An object that could not be closed keeps
     * its claim.
     */
    synchronized void free(Collection<Identity> identities) {
        Set<CompletableFuture<@Nullable Void>> freed = new HashSet<>();
        for (Identity each : identities) {
            if (beingDeleted.containsKey(each)) {
                DurableObject durable = alive(each);
                if (durable == null || durable.context().state() == ObjectState.CLOSED) {
                    durables.remove(each);
                }
                freed.add(beingDeleted.remove(each));
            }
        }
        freed.forEach(each -> each.complete(null));
    }
}
