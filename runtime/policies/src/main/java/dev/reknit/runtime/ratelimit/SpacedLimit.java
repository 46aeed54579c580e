package dev.reknit.runtime.ratelimit;

import dev.reknit.runtime.time.Clock;

/**
 * Adds a minimum spacing between calls to another limit. A call that may be admitted takes a lock, because the spacing
 * and the underlying limit must be updated atomically. Spaced calls rarely contend for that lock.
 */
final class SpacedLimit implements Limit {
    private final Limit limit;
    private volatile long spacingNanos;

    /** When the last call was admitted, if there was one. Written under the lock. */
    private volatile long last;

    private volatile boolean hasAdmitted;

    SpacedLimit(Limit limit, RateLimitSettings settings) {
        this.limit = limit;
        spacingNanos = settings.minSpacingNanos();
    }

    @Override
    public long take(int permits, Clock clock) {
        // Rejects early calls without the lock.
        long wait = remainingSpacing(clock);
        return wait > 0 ? wait : takeUnderLock(permits, clock);
    }

    private synchronized long takeUnderLock(int permits, Clock clock) {
        long wait = remainingSpacing(clock);
        if (wait > 0) {
            return wait;
        }
        wait = limit.take(permits, clock);
        if (wait == TAKEN) {
            last = clock.nanoTime();
            hasAdmitted = true;
        }
        return wait;
    }

    /** Returns the remaining spacing; 0 or less if there is none. */
    private long remainingSpacing(Clock clock) {
        if (!hasAdmitted) {
            return 0;
        }
        long before = last;
        long elapsed = clock.nanoTime() - before;
        if (elapsed < 0) {
            clockWentBack(before, clock.nanoTime());
            return spacingNanos;
        }
        return spacingNanos - elapsed;
    }

    private synchronized void clockWentBack(long before, long now) {
        if (last == before) {
            last = now;
        }
    }

    @Override
    public synchronized void adopt(RateLimitSettings settings, Clock clock) {
        spacingNanos = settings.minSpacingNanos();
        limit.adopt(settings, clock);
    }

    @Override
    public void settle(long difference, Clock clock) {
        limit.settle(difference, clock);
    }

    @Override
    public boolean isIdle(long nowNanos) {
        return (!hasAdmitted || nowNanos - last >= spacingNanos) && limit.isIdle(nowNanos);
    }

    @Override
    public long accepted() {
        return limit.accepted();
    }
}
