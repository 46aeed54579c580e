package dev.reknit.runtime.durable.context;

import dev.reknit.runtime.state.InstanceLock;
import dev.reknit.runtime.state.Residence;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An object that moves between the processes of a shared store. Calls acquire it with its lock. Getters and outbox
 * handlers run without the lock, and <i>pin</i> the object instead. Thread-safe.
 */
public interface MovableObject extends Residence {
    /** Returns null unless an object is movable. */
    static @Nullable MovableObject of(Object object) {
        return of(InstanceLock.of(object));
    }

    /** As {@link #of(Object)}, for the object with a lock. */
    static @Nullable MovableObject of(InstanceLock lock) {
        return lock.residence() instanceof MovableObject movable ? movable : null;
    }

    /** Runs a task while an object, movable or not, is in this process. */
    static <T> T whileHere(Object object, Supplier<T> task) {
        MovableObject movable = of(object);
        if (movable == null || movable.isUsedByThisThread()) {
            return task.get();
        }
        movable.acquireAndPin();
        try {
            return task.get();
        } finally {
            movable.unpin();
        }
    }

    /** Brings the object into this process, and keeps it here until {@link #unpin}. */
    void acquireAndPin();

    /** Keeps the object until {@link #unpin}, if it is here. */
    void pin();

    void unpin();

    /** Returns whether the object needs no reload. */
    boolean isHere();

    /** Returns whether this thread is within a call on the object, or has pinned it. */
    boolean isUsedByThisThread();
}
