package dev.reknit.runtime.bulkhead;

import dev.reknit.runtime.time.Clock;
import java.util.concurrent.locks.LockSupport;

/** A thread that waits for a permit. */
final class ParkedCall implements Waiter {
    private final Thread thread = Thread.currentThread();
    private volatile int cell = StripedPermits.NONE;

    @Override
    public void granted(int where) {
        cell = where;
        LockSupport.unpark(thread);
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
