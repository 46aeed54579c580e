package dev.reknit.runtime.ratelimit;

import dev.reknit.runtime.time.Clock;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/**
 * A token bucket, implemented as the generic cell rate algorithm in its virtual scheduling form (ITU-T I.371, annex A).
 * The state is one number: the time at which the bucket would be full without further calls. A call advances it by the
 * interval of one permit, and is admitted if it is then no further ahead than the time to fill an empty bucket.
 * Lock-free, without allocation, and with one reading of the clock per call.
 */
final class SmoothLimit implements Limit {
    private final LongAdder accepted = new LongAdder();
    private volatile Bucket current;

    SmoothLimit(RateLimitSettings settings, int initialPermits, Clock clock) {
        current = new Bucket(settings, initialPermits, clock.nanoTime());
    }

    @Override
    public long take(int permits, Clock clock) {
        while (true) {
            Bucket bucket = current;
            long full = bucket.full.get();
            if (full == Bucket.SEALED) {
                Thread.onSpinWait();
                continue;
            }
            // Read the clock after the state, so that no time in the state is based on a later clock reading.
            long now = clock.nanoTime();
            long missing = Math.max(0, full - now);
            if (missing > bucket.maxMissingNanos) {
                // The clock went back. The wait is capped at the time to fill the bucket.
                missing = bucket.maxMissingNanos;
            }
            long cost = bucket.permitNanos * Math.min(permits, bucket.capacity);
            long wait = missing + cost - bucket.fillNanos;
            if (wait <= 0) {
                if (bucket.full.compareAndSet(full, Bucket.time(now + missing + cost))) {
                    accepted.add(permits);
                    return TAKEN;
                }
            } else if (full - now <= bucket.maxMissingNanos
                    || bucket.full.compareAndSet(full, Bucket.time(now + missing))) {
                return wait;
            }
        }
    }

    /** Applies new settings, and keeps the available permits up to the new capacity. */
    @Override
    public void adopt(RateLimitSettings settings, Clock clock) {
        replace(settings, /* taken= */ 0, clock);
    }

    @Override
    public void settle(long difference, Clock clock) {
        replace(current.settings, difference, clock);
    }

    private void replace(RateLimitSettings settings, long taken, Clock clock) {
        Bucket old = current;
        long full = old.full.getAndSet(Bucket.SEALED);
        long now = clock.nanoTime();
        long availableNanos = old.fillNanos - Math.clamp(full - now, 0, old.maxMissingNanos);
        double permits = Math.min(settings.value(), (double) availableNanos / old.permitNanos - taken);
        current = new Bucket(settings, permits, now);
    }

    @Override
    public boolean isIdle(long nowNanos) {
        return current.full.get() - nowNanos <= 0;
    }

    @Override
    public long accepted() {
        return accepted.sum();
    }

    private static final class Bucket {
        /**
         * The marker that replaces the stored time while the bucket is being replaced, so that no call can take a
         * permit.
         */
        static final long SEALED = 1L << 62;

        /** The interval between permits. */
        final long permitNanos;

        /** The time to fill an empty bucket. */
        final long fillNanos;

        /** The same, or the longer time to fill a bucket that has begun with a deficit. */
        final long maxMissingNanos;

        final RateLimitSettings settings;
        final int capacity;

        /** The time at which the bucket would be full without further calls, or {@link #SEALED}. */
        final AtomicLong full;

        Bucket(RateLimitSettings settings, double permits, long now) {
            capacity = settings.value();
            permitNanos = settings.permitNanos();
            fillNanos = permitNanos * settings.value();
            this.settings = settings;
            long missing = fillNanos - (long) Math.max(-RateLimitNumbers.LONGEST_NANOS, permits * permitNanos);
            maxMissingNanos = Math.max(fillNanos, missing);
            full = new AtomicLong(time(now + missing));
        }

        /**
         * Returns a time that differs from the seal value. Once in 584 years a time equals that value, and is then
         * moved back by a nanosecond.
         */
        static long time(long time) {
            return time == SEALED ? time - 1 : time;
        }
    }
}
