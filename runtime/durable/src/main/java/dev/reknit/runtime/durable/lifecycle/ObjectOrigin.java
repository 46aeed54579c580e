package dev.reknit.runtime.durable.lifecycle;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.reknit.runtime.atomic.AtomicUnit;
import dev.reknit.runtime.durable.context.ObjectExtension;
import dev.reknit.runtime.durable.context.ObjectState;
import dev.reknit.runtime.encoding.read.GraphDecoding;
import dev.reknit.runtime.encoding.write.GraphEncoding;
import dev.reknit.runtime.encoding.write.ObjectTable;
import dev.reknit.runtime.state.HeldLocks;
import dev.reknit.runtime.state.UndoLog;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Records what constructed a durable object. An object that a container or a recovery constructed is provisional:
 * unless it was used, it yields its identity to an object that the application constructs. An object that a transaction
 * constructed commits or rolls back with that transaction.
 *
 * <p>The flags that make an object provisional are in its {@code ObjectContext}. For example, a recovered order refers
 * to a customer that is not loaded:
 *
 * <ol>
 *   <li>Recovery constructs a provisional customer ({@link #constructedForReference}), which remembers the order
 *       ({@link #referredToBy}).
 *   <li>The application constructs the same customer. {@link #givesWay} closes the provisional one, and passes the
 *       order on to the new one.
 *   <li>{@link #constructedByApplication} redirects the order's reference to the new customer.
 * </ol>
 *
 * <p>If the transaction that constructed the object fails, {@link
 * #constructionRolledBack} closes the object and frees its identity, or leaves that to {@link #resolved} if the outcome is in doubt.
 */
public final class ObjectOrigin {
    private final DurableObject durable;

    /** Whether a container has constructed the object, as an instance of a class that it has generated. */
    private final boolean byContainer;

    /** Whether a transaction has constructed the object while it had no saved state. */
    private boolean constructedInTransaction;

    /**
     * Whether the transaction that constructed the object has failed. If its outcome is in doubt, the object keeps its
     * identity until {@link #resolved}.
     */
    private boolean rolledBack;

    /**
     * Whether the object has adopted a state that was saved with another object, and has no checkpoint of its own yet.
     */
    private volatile boolean hasAdoptedState;

    /** The objects that referred to this object when they were recovered; null if there are none. */
    @GuardedBy("this")
    private @Nullable Set<DurableObject> referring;

    ObjectOrigin(DurableObject durable, boolean byContainer) {
        this.durable = durable;
        this.byContainer = byContainer;
        if (byContainer) {
            durable.context().markProvisional();
        }
    }

    // ---- the kinds of origin

    boolean isProvisional() {
        return durable.context().isProvisional();
    }

    /** Notes that {@code Checkpoints.get} has constructed or reused the object. */
    void obtainedByKey() {
        durable.context().markObtainedByKey();
        factoryReturned();
    }

    /** Returns whether {@code Checkpoints.get} has returned the object, so that the runtime manages its lifetime. */
    public boolean isObtainedByKey() {
        return durable.context().isObtainedByKey();
    }

    /** Notes that the recovery of another object has constructed this one, to resolve a reference. */
    public void constructedForReference() {
        durable.context().markProvisional();
        factoryReturned();
    }

    private void factoryReturned() {
        durable.context().extensions().forEach(ObjectExtension::factoryReturned);
    }

    /**
     * Completes the construction of an object by the application. Redirects the references to the replaced provisional
     * object to this object, and joins the thread's transaction, if any.
     */
    public void constructedByApplication(Object self) {
        referring().forEach(ObjectOrigin::redirectReferences);
        UndoLog log = UndoLog.current();
        HeldLocks transaction = log == null ? null : log.transaction();
        if (log != null && transaction != null) {
            constructedIn(log, transaction, self);
        }
    }

    /** Notes that the object got a state which an earlier release saved with another object. */
    public void markStateAdopted() {
        hasAdoptedState = true;
        durable.context().metrics().changed();
    }

    /** Inherits the origin that the same Java object had before it was reloaded. */
    public void succeed(ObjectOrigin beforeReload) {
        if (beforeReload.isObtainedByKey()) {
            durable.context().markObtainedByKey();
        }
        // Only an object that was constructed to resolve a reference, and is still unused, stays provisional.
        if (beforeReload.isProvisional()
                && !beforeReload.byContainer
                && !beforeReload.durable.checkpointer().isUsed()) {
            durable.context().markProvisional();
        }
        beforeReload.referring().forEach(this::addReferring);
    }

    // ---- replacing a provisional object

    /** Remembers an object whose reference must be redirected if this provisional object is replaced. */
    public void referredToBy(DurableObject other) {
        if (other != durable && isProvisional()) {
            addReferring(other);
        }
    }

    /**
     * Closes this object in favour of a newer object with the same identity, provided that no state is lost. Returns
     * whether this object was closed.
     */
    public boolean givesWay(DurableObject to) {
        // Does not wait for the lock, whose holder may be waiting for the store.
        if (!isProvisional() || to.origin().byContainer || !durable.lock().tryLock()) {
            return false;
        }
        try {
            if (durable.checkpointer().isUsed() || hasAdoptedState) {
                return false;
            }
            referring().forEach(to.origin()::addReferring);
            durable.end((byContainer ? "a container generated its class" : "it was constructed to resolve a reference")
                    + ", and another object that was constructed since is " + durable + " now. Use that object");
            return true;
        } finally {
            durable.lock().unlock();
        }
    }

    /**
     * Makes the references of an object lead to the application's objects instead of the provisional ones. Encodes the
     * object and decodes it again: a reference to a durable object is saved as its identity, which now finds the new
     * object.
     */
    private static void redirectReferences(DurableObject referrer) {
        Object self = referrer.object();
        if (self == null) {
            return;
        }
        referrer.lock().lock();
        try {
            GraphDecoding decoding = new GraphDecoding(referrer.context().types());
            GraphEncoding encoding = new GraphEncoding(
                    ObjectTable.lookingOn(), // A temporary table, which does not take over the tracking of the parts.
                    (type, bytes, length) -> decoding.record(type, Arrays.copyOf(bytes, length)));
            long number = encoding.root(self);
            encoding.finish();
            decoding.fill(self, number);
            referrer.unsaved().pending().replaced(); // The next save has the whole state.
        } finally {
            referrer.lock().unlock();
        }
    }

    private synchronized void addReferring(DurableObject other) {
        if (referring == null) {
            referring = Collections.newSetFromMap(new WeakHashMap<>(1));
        }
        referring.add(other);
    }

    private synchronized List<DurableObject> referring() {
        return referring == null ? List.of() : List.copyOf(referring);
    }

    // ---- construction in a transaction

    /** Makes a new object commit with the transaction that constructed it. */
    private void constructedIn(UndoLog log, HeldLocks transaction, Object self) {
        if (durable.calls().isOnlyConstructed() && transaction instanceof AtomicUnit atomic) {
            constructedInTransaction = true;
            atomic.lock(self, atomic.site());
        }
        ConstructedUndo.note(log, durable);
    }

    /** Returns whether a transaction has constructed the object, and none of the object's state is saved yet. */
    public boolean isNewInTransaction() {
        return constructedInTransaction && durable.calls().isOnlyConstructed();
    }

    /**
     * Frees the identity after the transaction that constructed the object has failed, so that a retry can construct
     * the object again.
     */
    void constructionRolledBack() {
        rolledBack = true;
        if (durable.context().state() != ObjectState.IN_DOUBT) {
            resolved();
        }
    }

    /** Frees the identity of a rolled-back object, once the journal has the outcome of its transaction. */
    public void resolved() {
        if (!rolledBack) {
            return;
        }
        durable.context()
                .fenceAndClose(durable + " was constructed by an atomic method that failed; construct it again");
        durable.store().liveObjects().leave(durable);
    }
}
