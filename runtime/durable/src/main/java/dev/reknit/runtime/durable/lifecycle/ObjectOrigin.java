package dev.reknit.runtime.durable.lifecycle;

import dev.reknit.runtime.atomic.AtomicUnit;
import dev.reknit.runtime.durable.context.ObjectExtension;
import dev.reknit.runtime.durable.context.ObjectState;
import dev.reknit.runtime.state.HeldLocks;
import dev.reknit.runtime.state.UndoLog;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Who has constructed a durable object. One that a container or a recovery has constructed is provisional: it passes its
 * identity to an object of the application's, unless it was used. One that an atomic unit has constructed commits or
 * rolls back with that unit.
 */
public final class ObjectOrigin {
    private final DurableObject durable;
    private final boolean byContainer;
    private boolean inUnit;

    private boolean rolledBack;

    /** Whether it has a state that was saved with another object, and no checkpoint of its own. */
    private volatile boolean tookOver;

    /** The objects that referred to it when they were recovered. */
    private final Set<DurableObject> referring =
            Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>(1)));

    ObjectOrigin(DurableObject durable, boolean byContainer) {
        this.durable = durable;
        this.byContainer = byContainer;
        if (byContainer) {
            durable.context().provisional();
        }
    }

    boolean isProvisional() {
        return durable.context().isProvisional();
    }

    void obtainedByKey() {
        durable.context().obtainedByKey();
        factoryReturned();
    }

    /** Returns null unless the object moves between the processes of a shared store. */
    public @Nullable Handover handover() {
        return durable.lock().residence() instanceof Handover own ? own : null;
    }

    public boolean comesBack() {
        return durable.context().reloads();
    }

    /** Continues the origin of the same Java object before it was handed over. */
    void succeed(ObjectOrigin earlier) {
        if (earlier.isObtainedByKey()) {
            durable.context().obtainedByKey();
        }
        if (earlier.isProvisional() && !earlier.byContainer && !earlier.durable.isUsed()) {
            durable.context().provisional();
        }
        referring.addAll(List.copyOf(earlier.referring));
    }

    void constructorReturned() {
        durable.context().extensions().forEach(ObjectExtension::constructorReturned);
    }

    private void factoryReturned() {
        durable.context().extensions().forEach(ObjectExtension::factoryReturned);
    }

    /** Returns whether {@code Checkpoints.get} has returned the object, so that the runtime manages its lifetime. */
    public boolean isObtainedByKey() {
        return durable.context().isObtainedByKey();
    }

    /** Closes the object in favour of a newer one with its identity, if that loses nothing; returns whether it did. */
    boolean givesWay(DurableObject to) {
        // Does not wait for the lock, whose holder may be waiting for the store.
        if (!isProvisional() || to.origin().byContainer || !durable.lock().tryLock()) {
            return false;
        }
        try {
            if (durable.isUsed() || tookOver) {
                return false;
            }
            to.origin().referring.addAll(List.copyOf(referring));
            durable.end((byContainer ? "a container generated its class" : "it was constructed to resolve a reference")
                    + ", and another object that was constructed since is " + durable + " now. Use that object");
            return true;
        } finally {
            durable.lock().unlock();
        }
    }

    /** Redirects the references to the object that gave way to this one. */
    void takePlace() {
        List.copyOf(referring).forEach(References::renew);
    }

    void madeForAnother() {
        durable.context().provisional();
        factoryReturned();
    }

    /** Notes that the object got a state which an earlier release saved with another object. */
    void tookOver() {
        tookOver = true;
        durable.measures().changed();
    }

    void referredToBy(DurableObject other) {
        if (other != durable && isProvisional()) {
            referring.add(other);
        }
    }

    /** Returns whether a unit has constructed the object, and nothing of it is saved yet. */
    public boolean isNewInUnit() {
        return inUnit && durable.isOnlyConstructed();
    }

    /** Has a new object saved with the unit that constructed it. */
    void constructedIn(UndoLog log, HeldLocks unit, Object self) {
        if (durable.isOnlyConstructed() && unit instanceof AtomicUnit atomic) {
            inUnit = true;
            atomic.lock(self, atomic.site());
        }
        ConstructedUndo.note(log, durable);
    }

    /** Frees the identity after that unit has failed, so that a retry can construct the object again. */
    void constructedInVain() {
        rolledBack = true;
        if (durable.state() != ObjectState.IN_DOUBT) {
            resolved();
        }
    }

    /** Does so only once the log has the outcome of the unit. */
    public void resolved() {
        if (!rolledBack) {
            return;
        }
        durable.doubt(durable + " was constructed by an atomic method that failed; construct it again");
        durable.store().claims().leave(durable);
    }
}
