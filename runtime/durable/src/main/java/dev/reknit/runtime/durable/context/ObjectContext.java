package dev.reknit.runtime.durable.context;

import dev.reknit.runtime.durable.pack.Identity;
import dev.reknit.runtime.encoding.types.StateTypes;
import dev.reknit.runtime.journal.ObjectLog;
import dev.reknit.runtime.journal.commands.Journal;
import dev.reknit.runtime.state.CrossProcessLock;
import dev.reknit.runtime.state.InstanceLock;
import java.lang.ref.WeakReference;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The identity, lock, journal and {@linkplain ObjectState state} of one durable object. It refers to the object weakly.
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>Calls commit, and checkpoints are taken, only in the state {@code READY}. So a state that was not recovered
 *       never replaces the stored one.
 *   <li>A store has at most one {@code READY} object that {@linkplain #setHoldsIdentity holds} an identity.
 *   <li>Records are appended with the object's lock held, and awaited after the outermost call has released it.
 *   <li>A checkpoint replaces older ones only if the object was <i>settled</i> when it was taken: no enclosing call on
 *       another object could still roll back its changes.
 * </ul>
 *
 * <p>The state starts as {@code WAITING}. {@link #recovered} makes it {@code READY}, and {@link #recoveryFailed}
 * {@code FAILED}. {@link #setInDoubt} moves between {@code READY} and {@code IN_DOUBT}, and {@link #close} leads from
 * any state to {@code CLOSED}. {@link #fence} leaves the state alone, and only rejects changes.
 *
 * <p>Any thread may read it. Changes need the object's lock, unless a method says otherwise.
 */
public final class ObjectContext {
    private static final String NOT_RECOVERED_REASON =
            "its saved state was not recovered yet. Call Checkpoints.recover with it first";
    private static final String FAILED_REASON =
            "recovery failed, so writes are disabled to protect the stored state. Fix the cause of the"
                    + " earlier StateRecoveryException, then call Checkpoints.release with the object, and construct it again";
    private static final String ABANDONED_REASON =
            "a failed call could not be rolled back, so writes are disabled to protect the stored state. Get or"
                    + " construct the object again, or restart the application";

    private final DurableClass type;
    private final Identity identity;
    private final StoreContext store;
    private final InstanceLock lock;
    private final Journal journal;
    private final StateTypes types;
    private final ObjectMetrics metrics;
    private final Runnable onClose;
    /** The number of calls on this object that have ended, but are nested in still-running calls on other objects. */
    private final AtomicInteger unsettledCalls = new AtomicInteger();

    /** The object that has the state. Only {@link #exchangeObjects} replaces it. */
    private volatile WeakReference<Object> object;
    /** Null unless the application calls the object through a proxy. */
    private volatile @Nullable Supplier<@Nullable Object> proxy;

    private volatile List<ObjectExtension> extensions = List.of();
    private volatile ObjectState state = ObjectState.WAITING;
    /** Why the object is closed or in doubt. */
    private volatile String notReadyReason = "";

    /** Whether the object has the claim on its identity in the store. Set by {@code LiveObjects}. */
    private volatile boolean holdsIdentity;

    private volatile boolean isReplaceable;

    /** Whether the running transaction removes the object when it commits. */
    private volatile boolean removedInTransaction;

    /** Whether a container or a recovery has constructed the object, and not the application. */
    private volatile boolean provisional;

    /** Whether {@code Checkpoints.get} has returned the object. */
    private volatile boolean obtainedByKey;

    /**
     * Whether one of the unsettled calls has no <i>compensation</i>, which would journal its rollback. Meaningless
     * while the object is settled.
     */
    private boolean uncompensated;

    /**
     * Creates the context of an object whose constructor is about to return.
     *
     * @param onClose stops the object's timers, each time it is {@linkplain #close closed}
     */
    public ObjectContext(
            Object object,
            DurableClass type,
            Identity identity,
            StoreContext store,
            StateTypes types,
            Runnable onClose) {
        this.object = new WeakReference<>(object);
        this.lock = InstanceLock.of(object);
        this.type = type;
        this.identity = identity;
        this.store = store;
        this.types = types;
        this.onClose = onClose;
        this.metrics = new ObjectMetrics(store.meters());
        this.journal = new Journal(store.storage(), store.index(), identity.name(), identity.key(), type.methods());
    }

    public DurableClass type() {
        return type;
    }

    public Identity identity() {
        return identity;
    }

    public StoreContext store() {
        return store;
    }

    public InstanceLock lock() {
        return lock;
    }

    /**
     * Returns whether this thread may change the object, for assertions. It holds the lock, or else the object's
     * monitor: a call with the monitor runs without the lock if the lock's owner is waiting for that monitor.
     */
    public boolean isLocked() {
        return lock.isHeldByCurrentThread() || Thread.holdsLock(Objects.requireNonNullElse(object(), lock));
    }

    public Journal journal() {
        return journal;
    }

    public ObjectLog log() {
        return journal.log();
    }

    public StateTypes types() {
        return types;
    }

    public ObjectMetrics metrics() {
        return metrics;
    }

    // ---- the object

    /** Returns the object that has the state; null if it was garbage collected. */
    public @Nullable Object object() {
        return object.get();
    }

    /** Returns whether the object was garbage collected, without making it reachable. */
    public boolean isGone() {
        return object.refersTo(null);
    }

    /** Returns the object that the application calls: the proxy of replicas, or else {@link #object}. */
    public @Nullable Object proxy() {
        Supplier<@Nullable Object> known = proxy;
        return known == null ? object() : known.get();
    }

    /** Notes that the application calls the object through the proxy of several replicas. */
    public void replicatedBehind(Supplier<@Nullable Object> proxy) {
        this.proxy = proxy;
    }

    /** Returns whether the object is the primary of several replicas in this process. */
    public boolean hasReplicas() {
        return proxy != null;
    }

    /** Swaps the objects of two contexts; the locks and journals stay. The caller holds both locks. */
    public void exchangeObjects(ObjectContext other) {
        assert isLocked() && other.isLocked();
        WeakReference<Object> own = object;
        object = other.object;
        other.object = own;
    }

    // ---- state

    public ObjectState state() {
        return state;
    }

    public boolean isReady() {
        return state == ObjectState.READY;
    }

    /** Returns whether changes are saved: the object is ready, holds its identity, and its store is no standby. */
    public boolean saves() {
        return isReady() && !store.storage().isStandby() && holdsIdentity && !isGone();
    }

    /** Returns whether calls have changed the object since its last checkpoint, and their changes will be saved. */
    public boolean hasChangesToSave() {
        return metrics.changes() > 0 && saves();
    }

    /** Returns whether the transaction that holds the lock removes the object when it commits. */
    public boolean isRemovedInTransaction() {
        return removedInTransaction;
    }

    public void setRemovedInTransaction(boolean removed) {
        assert isLocked();
        removedInTransaction = removed;
    }

    /** Returns why the object is not ready, as a clause for messages. */
    public String whyNotReady() {
        if (state == ObjectState.WAITING) {
            return NOT_RECOVERED_REASON;
        }
        return state == ObjectState.FAILED ? FAILED_REASON : notReadyReason;
    }

    /** Rejects journaled calls, with the reason that the object is not recovered yet. */
    public void rejectCallsUntilRecovered() {
        journal.close(NOT_RECOVERED_REASON);
    }

    /** Accepts journaled calls from now on, unless the store was closed during the recovery. */
    public void recovered() {
        moveTo(ObjectState.READY);
        if (isReady()) {
            journal.open();
        }
    }

    public void recoveryFailed(Throwable failure) {
        moveTo(ObjectState.FAILED);
        journal.close("its saved state could not be recovered: " + failure.getMessage());
    }

    /**
     * With a reason, suspends a ready object because the outcome of its transaction is unknown. With null, resumes an
     * object that was suspended. Does nothing in any other state.
     */
    public synchronized void setInDoubt(@Nullable String why) {
        if (why != null && state == ObjectState.READY) {
            state = ObjectState.IN_DOUBT;
            notReadyReason = why;
            fence(why);
        } else if (why == null && state == ObjectState.IN_DOUBT) {
            state = ObjectState.READY;
            notReadyReason = "";
            fence(null);
        }
    }

    /**
     * With a reason, rejects all changes. With null, lifts that fence; journaled calls then resume only if the object
     * is ready. Takes the lock, so a running call ends first.
     */
    public void fence(@Nullable String why) {
        if (why == null && store.isClosed()) {
            return; // The fence of the closed store stays.
        }
        lock.refuse(why); // Covers the calls that are not journaled; null lifts the refusal.
        if (why != null) {
            journal.close(why);
        } else if (isReady()) {
            journal.open();
        } else {
            rejectCallsUntilRecovered();
        }
    }

    /** Stops saving the object; {@code why} is a clause for messages. Needs no lock. */
    public void close(String why) {
        notReadyReason = why;
        moveTo(ObjectState.CLOSED);
        onClose.run();
        journal.close(why);
    }

    /** Gives up a state that is half rolled back. Needs no lock, and no heap until nothing can be saved any more. */
    public void abandon() {
        CrossProcessLock shared = lock.crossProcessLock();
        if (shared != null) {
            shared.discardState();
        } else if (isReady() || state == ObjectState.IN_DOUBT) {
            journal.close(ABANDONED_REASON);
            if (lock.isHeldByCurrentThread()) {
                lock.refuse(ABANDONED_REASON);
            }
            isReplaceable = isReady();
            close(ABANDONED_REASON);
        }
    }

    /** Returns whether the object was {@linkplain #abandon abandoned}, and a new one may recover its stored state. */
    public boolean isReplaceable() {
        return isReplaceable;
    }

    /** Closes the object, because its store is closed. Needs no lock. */
    public void storeClosed() {
        close("its store was closed");
        journal.close(store.whyClosed()); // A more precise reason.
    }

    /** Rejects all changes because the store is closed, but still allows a checkpoint. Needs no lock. */
    public void fenceForClosedStore() {
        lock.refuseAtOnce(store.whyClosed() + "; get or construct " + this + " again");
        journal.close(store.whyClosed());
    }

    /** Closes the object and rejects all changes, including changes by calls that are not journaled. */
    public void fenceAndClose(String why) {
        fence(why);
        close(why);
    }

    /**
     * Advances the state. A transition to an earlier state is ignored, since a store may be closed while the object is
     * being recovered.
     */
    private synchronized void moveTo(ObjectState next) {
        if (next.compareTo(state) > 0) {
            state = next;
        }
    }

    /** Notes that the object has claimed its identity in the store, or has lost it. Needs no lock. */
    public void setHoldsIdentity(boolean holds) {
        holdsIdentity = holds;
    }

    // ---- calls within calls on other objects

    /** Notes that a call has ended within a call on another object, which can still roll it back. */
    public void endedUnsettled(boolean hasCompensation) {
        // The flag of earlier calls lapses once they have all settled.
        uncompensated = hasUncompensatedChanges() || !hasCompensation;
        unsettledCalls.incrementAndGet();
    }

    /** Notes that the enclosing call has ended. Needs no lock. */
    public void settled() {
        unsettledCalls.decrementAndGet();
    }

    /** Returns whether no enclosing call on another object can roll back a change any more. */
    public boolean isSettled() {
        return unsettledCalls.get() == 0;
    }

    /**
     * Returns whether an enclosing call may roll back changes of this object without a compensation that identifies the
     * restored parts.
     */
    public boolean hasUncompensatedChanges() {
        return uncompensated && !isSettled();
    }

    // ---- origin

    /** Returns whether {@code Checkpoints.get} has returned the object, so that the runtime manages its lifetime. */
    public boolean isObtainedByKey() {
        return obtainedByKey;
    }

    public void markObtainedByKey() {
        obtainedByKey = true;
    }

    /** Returns whether a container or a recovery has constructed the object, and the application may replace it. */
    public boolean isProvisional() {
        return provisional && !obtainedByKey;
    }

    /** Marks the object as {@linkplain #isProvisional provisional}. */
    public void markProvisional() {
        provisional = true;
    }

    /** Returns whether the object is a {@link MovableObject}, of which other processes may hold copies. */
    public boolean isMovable() {
        return lock.crossProcessLock() != null;
    }

    // ---- extensions

    /** Adds an extension. Extensions are notified in the order in which they were added. */
    public void extend(ObjectExtension extension) {
        extensions = Stream.concat(extensions.stream(), Stream.of(extension)).toList();
    }

    public List<ObjectExtension> extensions() {
        return extensions;
    }

    /** Returns the extension that is an instance of the given class, or null. */
    public <T> @Nullable T extension(Class<T> kind) {
        List<ObjectExtension> all = extensions;
        for (int i = 0; i < all.size(); i++) { // Indexed loop: avoids an iterator per call.
            if (kind.isInstance(all.get(i))) {
                return kind.cast(all.get(i));
            }
        }
        return null;
    }

    /** Returns whether the next call reloads the object although this context is closed. */
    public boolean reloads() {
        return extensions.stream().anyMatch(ObjectExtension::reloads);
    }

    @Override
    public String toString() {
        return identity.toString();
    }
}
