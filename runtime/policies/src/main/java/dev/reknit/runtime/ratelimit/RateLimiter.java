package dev.reknit.runtime.ratelimit;

import dev.reknit.runtime.time.Clock;
import dev.reknit.runtime.time.Scheduler;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * One rate limit, whatever its current type, with its counts and its waiting calls. Thread-safe.
 *
 * <p>The algorithm is a {@link Limit}. Two conditions override it: while the limiter is <i>paused</i> at the callee's
 * request, it grants nothing; and once the limiter of an idle key is <i>retired</i>, callers must look up another.
 */
public final class RateLimiter implements RateLimitState {
    private static final int INITIAL_RING_OF_KEY = 4;

    private final boolean keyed;
    private final Clock clock;
    private final LongAdder rejected = new LongAdder();
    private volatile RateLimitSettings settings;
    private volatile Limit limit;

    /** The limit if it can admit calls without the clock: a fixed window without spacing or pause. Otherwise null. */
    private volatile @Nullable FixedLimit fixed;

    /**
     * The permits that the current limit has not counted: those of replaced limits, and those passed to {@link #count}.
     */
    private volatile long acceptedBefore;

    /** Null until a call has to wait. */
    private volatile @Nullable PermitQueue queue;

    /** Set while {@link #retire} checks whether this limiter is idle, and stays set if the limiter is retired. */
    private volatile boolean retiring;

    /**
     * Whether the callee has requested a pause that may still be in effect. Written under the lock, after the end time
     * of the pause has been written.
     */
    private volatile boolean paused;

    private volatile long pausedUntilNanos;

    RateLimiter(RateLimitSettings settings, Clock clock) {
        this(settings, clock, /* keyed= */ false);
    }

    /**
     * Creates a limiter. A limiter for a key starts with little memory and with all permits available, because it may
     * replace an idle limiter that also had all its permits.
     */
    RateLimiter(RateLimitSettings settings, Clock clock, boolean keyed) {
        this.keyed = keyed;
        this.clock = clock;
        this.settings = settings;
        limit = createLimit(settings);
    }

    @Override
    public RateLimitSettings settings() {
        return settings;
    }

    @Override
    public synchronized void count(boolean accepted) {
        if (accepted) {
            acceptedBefore++;
        } else {
            rejected.increment();
        }
    }

    /** Admits a call if the decision does not require reading the clock. Returns false if {@link #take} must decide. */
    boolean takeQuickly() {
        FixedLimit quick = fixed;
        return quick != null && quick.takeQuickly();
    }

    /**
     * Tries to take permits.
     *
     * @return {@link Limit#TAKEN}, or the nanoseconds, 1 or more, until they may be available
     */
    long take(int permits) {
        long wait = poll(permits);
        if (wait != Limit.TAKEN) {
            rejected.increment();
        }
        return wait;
    }

    /** Like {@link #take}, but does not count a rejection. */
    long poll(int permits) {
        long pause = paused ? pauseLeftNanos() : 0;
        return pause > 0 ? pause : limit.take(permits, clock);
    }

    /**
     * Suspends the granting of permits for the given time, unless a longer pause is already in effect. Returns false if
     * this limiter is retired.
     */
    synchronized boolean pause(long nanos) {
        if (!retiring && nanos > pauseLeftNanos()) {
            pausedUntilNanos = clock.nanoTime() + nanos;
            paused = true;
            fixed = null;
            PermitQueue waiting = queue;
            if (waiting != null) {
                waiting.drain();
            }
        }
        return !retiring;
    }

    private synchronized long pauseLeftNanos() {
        long left = paused ? pausedUntilNanos - clock.nanoTime() : 0;
        if (paused && left <= 0) {
            paused = false;
            fixed = limit instanceof FixedLimit quick ? quick : null;
        }
        return Math.max(0, left);
    }

    /** Applies {@link Limit#settle}. Returns false if this limiter is retired. */
    synchronized boolean settle(long difference) {
        if (!retiring) {
            limit.settle(difference, clock);
            PermitQueue waiting = queue;
            if (waiting != null) {
                waiting.drain();
            }
        }
        return !retiring;
    }

    boolean hasWaiters() {
        PermitQueue known = queue;
        return known != null && !known.isEmpty();
    }

    /** Queues a request as {@link PermitQueue#add} does. Returns false if this limiter is retired. */
    synchronized boolean enqueue(CompletableFuture<Long> request, int permits, long maxWaitNanos, Scheduler scheduler) {
        if (retiring) {
            return false;
        }
        PermitQueue known = queue != null ? queue : new PermitQueue(this, clock, scheduler);
        queue = known;
        known.add(request, permits, maxWaitNanos);
        return true;
    }

    /**
     * Retires this limiter if it is idle. This method sets the {@code retiring} flag and then reads the limit, whereas
     * a call takes a permit and then reads the flag. So either the permit prevents the retirement, or the call sees the
     * flag and takes a permit from another limiter.
     */
    synchronized boolean retire() {
        retiring = true;
        retiring = !hasWaiters() && pauseLeftNanos() == 0 && limit.isIdle(clock.nanoTime());
        return retiring;
    }

    boolean isRetired() {
        // The flag may be set only for the duration of retire, so a set flag is read again under the lock.
        if (!retiring) {
            return false;
        }
        synchronized (this) {
            return retiring;
        }
    }

    /**
     * Applies other settings. Earlier calls still count, unless the type changes or spacing is added or removed, which
     * restarts the limit.
     */
    synchronized void adopt(RateLimitSettings next) {
        RateLimitSettings before = settings;
        if (before.equals(next)) {
            return;
        }
        settings = next;
        if (before.type() == next.type() && (before.minSpacingNanos() == 0) == (next.minSpacingNanos() == 0)) {
            limit.adopt(next, clock);
        } else {
            Limit old = limit;
            limit = createLimit(next);
            acceptedBefore += old.accepted();
        }
        PermitQueue waiting = queue;
        if (waiting != null) {
            waiting.drain();
        }
    }

    private Limit createLimit(RateLimitSettings by) {
        Limit plain = switch (by.type()) {
            case FIXED -> new FixedLimit(by);
            case ROLLING -> new RollingLimit(by, keyed ? INITIAL_RING_OF_KEY : Integer.MAX_VALUE);
            case SMOOTH -> new SmoothLimit(by, keyed ? by.value() : 1, clock);
        };
        boolean spaced = by.minSpacingNanos() > 0;
        fixed = !spaced && !paused && plain instanceof FixedLimit quick ? quick : null;
        return spaced ? new SpacedLimit(plain, by) : plain;
    }

    /** Returns the total number of permits taken. Exact while no call is in progress. */
    @Override
    public long acceptedTotal() {
        return acceptedBefore + limit.accepted();
    }

    /** How many calls were ever rejected. */
    @Override
    public long rejectedTotal() {
        return rejected.sum();
    }

    @Override
    public String toString() {
        return "RateLimiter[" + settings + ", accepted=" + acceptedTotal() + ", rejected=" + rejectedTotal() + "]";
    }
}
