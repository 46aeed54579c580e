package dev.reknit.runtime.metrics;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/**
 * Notes when something goes down and comes back, in all and for any window of up to a day. For the windows it keeps how things stood
 * before the first change of each minute, so what never fails costs nothing. Times are arguments. Safe for use by several threads.
 *
 * @hidden Internal; not part of the API.
 */
public final class Lifeline {
    /** The longest window, in nanoseconds. */
    public static final long LONGEST_WINDOW = TimeUnit.DAYS.toNanos(1);

    /** In the place of a window: all that was seen. */
    public static final long EVER = 0;

    private static final long STEP = TimeUnit.MINUTES.toNanos(1);

    private final long since;
    private final LongAdder failures = new LongAdder();
    private final Deque<Mark> marks = new ArrayDeque<>(0);
    private long repairs;
    private long repairedNanos;
    private long changedAt;
    private volatile boolean down;
    private volatile long markedUntil;

    /**
     * What was seen in some time.
     *
     * @param downNanos with an outage that goes on
     */
    public record Tally(long failures, long upNanos, long repairs, long downNanos) {
        /** Of no time. */
        public static final Tally NONE = new Tally(0, 0, 0, 0);

        /** With another. */
        public Tally plus(Tally other) {
            return new Tally(
                    failures + other.failures,
                    upNanos + other.upNanos,
                    repairs + other.repairs,
                    downNanos + other.downNanos);
        }

        private Tally minus(Tally other) {
            return new Tally(
                    failures - other.failures,
                    upNanos - other.upNanos,
                    repairs - other.repairs,
                    downNanos - other.downNanos);
        }
    }

    /** How things stood from the last change until some time. */
    private record Mark(long until, long failures, long repairs, long repairedNanos, boolean down, long changedAt) {
        Tally at(long time, long since) {
            long downNanos = repairedNanos + (down ? Math.max(0, time - changedAt) : 0);
            return new Tally(failures, Math.max(0, time - since - downNanos), repairs, downNanos);
        }
    }

    /** Begins to watch something that works. */
    public Lifeline(long now) {
        this.since = now;
        this.changedAt = now;
        this.markedUntil = now;
    }

    /** Whether it has failed, and not worked since. */
    public boolean isDown() {
        return down;
    }

    /** It fails; without effect if it is down. */
    public void fails(long at) {
        if (!down) {
            change(true, at);
        }
    }

    /** It works; without effect if it is not down. */
    public void works(long at) {
        if (down) {
            change(false, at);
        }
    }

    /** It fails, and nobody will tell when it works again. */
    void failsOnce(long at) {
        if (at - markedUntil >= 0) {
            mark(at);
        }
        failures.increment();
    }

    /** Threads may come in another order than they have read the clock in. */
    private synchronized void change(boolean fails, long at) {
        if (down == fails) {
            return;
        }
        long passed = Math.max(0, at - changedAt);
        mark(at);
        if (fails) {
            failures.increment();
        } else {
            repairs++;
            repairedNanos += passed;
        }
        changedAt += passed;
        down = fails;
    }

    private synchronized void mark(long at) {
        if (at - markedUntil >= 0) {
            marks.add(standing(at));
            markedUntil = minuteOf(at) + STEP;
            while (at - marks.element().until > LONGEST_WINDOW + STEP) {
                marks.remove();
            }
        }
    }

    private long minuteOf(long time) {
        return since + Math.max(0, time - since) / STEP * STEP;
    }

    private Mark standing(long at) {
        return new Mark(at, failures.sum(), repairs, repairedNanos, down, changedAt);
    }

    /**
     * What was seen.
     *
     * @param windowNanos how far to look back, and up to a minute further; or {@link #EVER}
     */
    public synchronized Tally seen(long now, long windowNanos) {
        Mark present = standing(now);
        if (windowNanos == EVER) {
            return present.at(now, since);
        }
        long from = minuteOf(now - windowNanos);
        Mark then = marks.stream()
                .filter(each -> each.until - from >= 0)
                .findFirst()
                .orElse(present);
        return present.at(now, since).minus(then.at(from, since));
    }
}
