package dev.reknit.runtime.ratelimit;

import dev.reknit.runtime.time.Clock;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;

/**
 * A fixed-window limit. While permits remain, a call takes one without reading the clock, because the end of the window
 * could only add permits. A call that finds no permit reads the clock and, if the current window has ended, starts the
 * next window at that moment. Windows therefore start at least one window length apart, and no window admits more than
 * its permits. A call is rejected only if the permits are used up and less than one window length has passed since the
 * window began.
 *
 * <p>To apply new settings, {@link #adopt} <i>seals</i> the current window, so that it grants nothing more, and
 * replaces it by a copy with the remaining permits. Calls spin while they see a sealed window.
 *
 * <p>{@link #settle} replaces the window in the same way. If the window cannot cover the permits, it <i>owes</i> the
 * rest, and each further window length pays off as many as a window has.
 *
 * <p>Lock-free. Allocates one object for each exhausted window.
 */
final class FixedLimit implements Limit {
    private static final VarHandle CURRENT;

    static {
        try {
            CURRENT = MethodHandles.lookup().findVarHandle(FixedLimit.class, "current", Window.class);
        } catch (ReflectiveOperationException impossible) {
            throw new ExceptionInInitializerError(impossible);
        }
    }

    private volatile RateLimitSettings settings;
    private volatile Window current;

    FixedLimit(RateLimitSettings settings) {
        this.settings = settings;
        current = Window.placeholder(0);
    }

    /** Takes a permit of the current window, if it has any. */
    boolean takeQuickly() {
        return current.take();
    }

    @Override
    public long take(int permits, Clock clock) {
        while (true) {
            Window window = current;
            if (permits == 1 ? window.take() : window.take(permits)) {
                return TAKEN;
            }
            if (window.isSealed()) {
                Thread.onSpinWait();
                continue;
            }
            // Read the clock after reading the window, so that the window cannot have begun later than now.
            long now = clock.nanoTime();
            long elapsed = now - window.begin;
            long length = window.nanosUntilRoomFor(permits, settings);
            if (!window.isPlaceholder() && elapsed >= 0 && elapsed < length) {
                return length - elapsed;
            }
            boolean clockWentBack = !window.isPlaceholder() && elapsed < 0;
            if (clockWentBack) {
                CURRENT.compareAndSet(this, window, window.movedTo(now));
            } else if (CURRENT.compareAndSet(this, window, window.next(now, settings, permits))) {
                return TAKEN;
            }
        }
    }

    @Override
    public void adopt(RateLimitSettings changed, Clock clock) {
        settings = changed;
        Window window;
        Window resized;
        do {
            window = current;
            resized = window.resized(changed);
        } while (!CURRENT.compareAndSet(this, window, resized));
    }

    @Override
    public void settle(long difference, Clock clock) {
        Window window;
        Window settled;
        do {
            window = current;
            settled = window.settled(difference, settings, clock.nanoTime());
        } while (!CURRENT.compareAndSet(this, window, settled));
    }

    @Override
    public boolean isIdle(long nowNanos) {
        Window window = current;
        return window.isPlaceholder()
                || nowNanos - window.begin >= window.nanosUntilRoomFor(settings.value(), settings);
    }

    @Override
    public long accepted() {
        Window window = current;
        while (window.isSealed()) {
            Thread.onSpinWait();
            window = current;
        }
        return window.acceptedBefore + window.taken();
    }

    /**
     * One window, or the rest of one: a change of the settings or of the clock replaces the object within a window.
     * Once exhausted, an object never gets more permits.
     */
    private static final class Window {
        /**
         * Marks a sealed window. The value is so negative that the decrements made by rejected calls can neither reach
         * it nor wrap around from it.
         */
        private static final int SEALED = Integer.MIN_VALUE / 2;

        private static final VarHandle LEFT;

        static {
            try {
                LEFT = MethodHandles.lookup().findVarHandle(Window.class, "left", int.class);
            } catch (ReflectiveOperationException impossible) {
                throw new ExceptionInInitializerError(impossible);
            }
        }

        final long begin;

        /** The length of this window; 0 for the {@link #placeholder}. */
        final long nanos;

        /**
         * The number of permits taken in total before this object was created, in all windows.
         */
        final long acceptedBefore;

        /** The permits of this window that were used up before this copy of it was created. */
        private final int takenBefore;

        /** The permits that this object had at first, including those of the call that created it. */
        private final int quota;

        /**
         * The rest of the quota. Racing calls may take it slightly below 0; {@link #resized} sets it to {@code SEALED}.
         */
        private volatile int left;

        /** The permits that later windows must pay. If there are any, this window has none left. */
        private final long owed;

        Window(long begin, long nanos, long acceptedBefore, int takenBefore, int quota, int left, long owed) {
            this.owed = owed;
            this.begin = begin;
            this.nanos = nanos;
            this.acceptedBefore = acceptedBefore;
            this.takenBefore = takenBefore;
            this.quota = quota;
            this.left = left;
        }

        /** Creates the window before the first call, which has no permits and counts as ended. */
        static Window placeholder(long begin) {
            return new Window(begin, 0, 0, 0, 0, 0, 0);
        }

        boolean isPlaceholder() {
            return nanos == 0;
        }

        boolean take() {
            return left > 0 && (int) LEFT.getAndAdd(this, -1) > 0;
        }

        boolean take(int permits) {
            for (int seen = left; seen >= permits; seen = left) {
                if (LEFT.compareAndSet(this, seen, seen - permits)) {
                    return true;
                }
            }
            return false;
        }

        boolean isSealed() {
            // Racing calls may still decrement the marker, so any value near it counts.
            return left < SEALED / 2;
        }

        int taken() {
            return quota - Math.max(0, left);
        }

        /** Returns the time from the begin of this window to that of the first later one that can grant the permits. */
        long nanosUntilRoomFor(int permits, RateLimitSettings settings) {
            long windows = Math.ceilDiv(owed + Math.min(permits, settings.value()), settings.value());
            return windows == 1 ? nanos : (long) Math.min(RateLimitNumbers.LONGEST_NANOS, (double) windows * nanos);
        }

        /** Returns the permits that are still owed at the begin of a window that would replace this one now. */
        private long owedAt(long now, RateLimitSettings settings) {
            long unusedWindows = owed == 0 ? 0 : Math.clamp((now - begin) / nanos - 1, 0, owed / settings.value() + 1);
            return Math.max(0, owed - unusedWindows * settings.value());
        }

        /** Returns the next window, with the owed permits and those of one call taken. */
        Window next(long now, RateLimitSettings settings, int permits) {
            int paid = (int) Math.min(owedAt(now, settings), settings.value());
            return new Window(
                    now,
                    settings.windowNanos(),
                    acceptedBefore + taken(),
                    /* takenBefore= */ paid,
                    /* quota= */ settings.value() - paid,
                    /* left= */ Math.max(0, settings.value() - paid - permits),
                    /* owed= */ 0);
        }

        /** Seals this window, and returns a copy with more or fewer permits taken, or the next one if it has ended. */
        Window settled(long difference, RateLimitSettings settings, long now) {
            int taken = seal();
            boolean hasEnded = isPlaceholder() || now - begin >= nanos;
            long before = hasEnded ? owedAt(now, settings) : owed + takenBefore + taken;
            long used = Math.clamp(before + difference, 0, RateLimitNumbers.MAX_USED);
            int covered = (int) Math.min(used, settings.value());
            return new Window(
                    hasEnded ? now : begin,
                    settings.windowNanos(),
                    acceptedBefore + taken,
                    /* takenBefore= */ covered,
                    /* quota= */ settings.value() - covered,
                    /* left= */ settings.value() - covered,
                    /* owed= */ used - covered);
        }

        /** Grants nothing more, and returns the permits taken from this object. A placeholder needs no seal. */
        private int seal() {
            return isPlaceholder() ? 0 : quota - Math.max(0, (int) LEFT.getAndSet(this, SEALED));
        }

        /**
         * Returns a copy with another start, in which the whole quota counts as used up, even if a few permits were
         * left.
         */
        Window movedTo(long now) {
            return new Window(
                    now, nanos, acceptedBefore + taken(), takenBefore + quota, /* quota= */ 0, /* left= */ 0, owed);
        }

        /** Seals this window, and returns a copy with other settings. */
        Window resized(RateLimitSettings settings) {
            if (isPlaceholder()) {
                // Return a new object, so that a thread that is creating the first window from the old settings fails
                // its compare-and-set and retries.
                return placeholder(begin);
            }
            int taken = seal();
            int takenOfAll = takenBefore + taken;
            int room = Math.max(0, settings.value() - takenOfAll);
            int paid = (int) Math.min(owed, room);
            int more = room - paid;
            return new Window(
                    begin,
                    settings.windowNanos(),
                    acceptedBefore + taken,
                    takenOfAll + paid,
                    /* quota= */ more,
                    /* left= */ more,
                    owed - paid);
        }
    }
}
