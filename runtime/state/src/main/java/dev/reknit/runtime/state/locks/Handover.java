package dev.reknit.runtime.state.locks;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;

/**
 * Passes an object's lock from a call to background work, without a thread that waits for the call. The work leaves an
 * <i>action</i>, which the holder runs before it releases the lock. A <i>reservation</i> then keeps further calls from
 * taking the lock before the work does. Thread-safe.
 */
public final class Handover {
    /** The longest time for which calls give way. If the work is later, it waits for the end of another call. */
    private static final long RESERVATION_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final Queue<Runnable> actions = new ConcurrentLinkedQueue<>();

    /** The value of {@link System#nanoTime} at which the reservation expires; 0 if there is none. */
    private volatile long reservedUntil;

    public void add(Runnable action) {
        actions.add(action);
    }

    public boolean hasActions() {
        return !actions.isEmpty();
    }

    /** Runs the actions. The caller holds the lock. Does not throw, since the caller has to release it. */
    public void runActions() {
        try {
            for (Runnable each = actions.peek(); each != null; each = actions.peek()) {
                each.run();
                actions.remove();
            }
        } catch (VirtualMachineError exhausted) {
            // The action stays in the queue for the next holder.
        }
    }

    public void reserve() {
        reservedUntil = (System.nanoTime() + RESERVATION_NANOS) | 1;
    }

    public void endReservation() {
        reservedUntil = 0;
    }

    public boolean isReserved() {
        long until = reservedUntil;
        return until != 0 && until - System.nanoTime() > 0;
    }
}
