package dev.reknit.runtime.bulkhead;

import dev.reknit.runtime.time.Clock;
import java.util.concurrent.locks.ReentrantLock;

/** Feeds finished attempts to a {@link GradientLimit}, and applies its limit to the permits. Thread-safe. */
final class AdaptiveLimit {
    /** The start time of an attempt that was not timed. */
    static final long UNTIMED = StripedPermits.MAX_CELLS;

    private final Permits permits;
    private final Clock clock;

    /**
     * Guards the gradient limit. A thread that cannot acquire this lock at once skips its sample, since a mean does not
     * need every sample.
     */
    private final ReentrantLock lock = new ReentrantLock();

    private final GradientLimit gradient;

    AdaptiveLimit(Permits permits, int most, Clock clock) {
        this.permits = permits;
        this.clock = clock;
        gradient = new GradientLimit(most, clock.nanoTime());
    }

    /** Changes the upper bound. */
    void upperBound(int bound) {
        lock.lock();
        try {
            gradient.upperBound(bound);
            permits.measured(this, gradient.limit());
        } finally {
            lock.unlock();
        }
    }

    /**
     * Returns the current time for a ticket. The time is rounded to a multiple of 64 ns, and never equals a value with
     * a special meaning.
     */
    long begun() {
        long time = clock.nanoTime() & -StripedPermits.MAX_CELLS;
        return time == 0 || time == UNTIMED || time == Long.MIN_VALUE ? time + 2 * UNTIMED : time;
    }

    /** Records a finished attempt, before its permit is released. */
    void ended(long begun, boolean failed) {
        if (begun == UNTIMED || !lock.tryLock()) {
            return;
        }
        try {
            if (gradient.ended(begun, clock.nanoTime(), permits.running(), failed)) {
                permits.measured(this, gradient.limit());
            }
        } finally {
            lock.unlock();
        }
    }
}
