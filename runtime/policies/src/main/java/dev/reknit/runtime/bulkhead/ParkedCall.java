package dev.reknit.runtime.bulkhead;

import dev.reknit.runtime.time.Clock;
import java.util.concurrent.locks.LockSupport;

/** A thread that waits for a permit. */
final class ParkedCall implements Waiter {
    /** Stands for the cell if the permit is that of an enclosing attempt. */
    static final int BORROWED = Integer.MIN_VALUE;

    private final Thread thread = Thread.currentThread();
    private volatile int cell = StripedPermits.NONE;

    @Override
    public void granted(int where) {
        cell = where;
        LockSupport.unpark(thread);
    }

    /** Accepts the permit of an enclosing attempt, unless the wait has ended. */
    boolean borrow(Permits permits) {
        boolean waits = permits.withdraw(this);
        if (waits) {
            granted(BORROWED);
        }
        return waits;
    }

    /**
     * Waits in the queue; call it on the thread that created this object.
     *
     * @return the cell of the permit; {@link StripedPermits#NONE} after the timeout
     * @throws InterruptedException if the thread is interrupted before it has a permit; its flag is then cleared, and
     *     it has left the queue
     */
    int await(Permits permits, Clock clock, long nanos) throws InterruptedException {
        long begun = clock.nanoTime();
        boolean interrupted = false;
        while (cell == StripedPermits.NONE) {
            interrupted |= Thread.interrupted();
            long left = nanos - (clock.nanoTime() - begun);
            if (!interrupted && left > 0) {
                clock.park(left);
            } else if (permits.withdraw(this)) {
                if (interrupted) {
                    throw new InterruptedException();
                }
                return StripedPermits.NONE;
            } else {
                // A permit was assigned, and is about to be delivered.
                Thread.onSpinWait();
            }
        }
        if (interrupted) {
            thread.interrupt();
        }
        return cell;
    }
}
