package dev.reknit.runtime.state;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Passes an object's lock from a call to background work, without a thread that waits for the call. The work leaves an
 * <i>action</i>, which the holder runs before it releases the lock. A <i>reservation</i> then keeps further calls from
 * taking the lock before the work does. Thread-safe.
 */
final class Handover {
    private final Queue<Runnable> actions = new ConcurrentLinkedQueue<>();

    /** The value of {@link System#nanoTime} at which the reservation expires; 0 if there is none. */
    private volatile long reservedUntil;

    void add(Runnable action) {
        actions.add(action);
    }

    boolean hasActions() {
        return !actions.isEmpty();
    }

    /** Runs the actions. The caller holds the lock. Does not throw, since the caller has to release it. */
    void runActions() {
        try {
            for (Runnable each = actions.peek(); each != null; each = actions.peek()) {
                each.run();
                actions.remove();
            }
        } catch (VirtualMachineError exhausted) {
            // The action stays in the queue for the next holder.
        }
    }

    void reserve(long nanos) {
        reservedUntil = (System.nanoTime() + nanos) | 1;
    }

    void endReservation() {
        reservedUntil = 0;
    }

    boolean isReserved() {
        long until = reservedUntil;
        return until != 0 && until - System.nanoTime() > 0;
    }
}
