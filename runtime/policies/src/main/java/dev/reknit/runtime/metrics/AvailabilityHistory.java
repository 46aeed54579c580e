package dev.reknit.runtime.metrics;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;

/**
 * Records when a component fails and recovers, in total and for any window of up to a day. To compute windows, it takes
 * a snapshot before the first change in each minute, so a component that never fails costs nothing. Callers pass in the
 * current time. Thread-safe.
 *
 * @hidden Internal; not part of the API.
 */
public final class AvailabilityHistory {
    /** The longest window, in nanoseconds. */
    public static final long LONGEST_WINDOW = TimeUnit.DAYS.toNanos(1);

    /** The window that covers the whole lifetime. */
    public static final long EVER = 0;

    private static final long STEP = TimeUnit.MINUTES.toNanos(1);

    /** The time at which recording began. Minutes are counted from it. */
    private final long since;

    // This object's monitor guards the remaining fields. The volatile ones are also read without it.

    /** The snapshots, oldest first. */
    private final Deque<Snapshot> snapshots = new ArrayDeque<>(0);

    private long failures;

    /** The number of outages that have ended. */
    private long repairs;

    /** The total duration of the outages that have ended. */
    private long repairedNanos;

    /** The time of the last change between up and down. */
    private long changedAt;

    private volatile boolean down;

    /** The start of the minute after that of the latest snapshot. */
    private volatile long nextSnapshotAt;

    /**
     * The totals of a period.
     *
     * @param downNanos including a current outage
     */
    public record Tally(long failures, long upNanos, long repairs, long downNanos) {
        /** The totals of an empty period. */
        public static final Tally NONE = new Tally(0, 0, 0, 0);

        /** Returns the sum of two periods. */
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

    /**
     * A snapshot of the counters. It is valid from {@code changedAt}, the time of the last change, to {@code until}.
     */
    private record Snapshot(long until, long failures, long repairs, long repairedNanos, boolean down, long changedAt) {
        /** Returns the totals from the start of recording up to a time. */
        Tally at(long time, long since) {
            long downNanos = repairedNanos + (down ? Math.max(0, time - changedAt) : 0);
            return new Tally(failures, Math.max(0, time - since - downNanos), repairs, downNanos);
        }
    }

    /** Starts recording for a component that is up. */
    public AvailabilityHistory(long now) {
        this.since = now;
        this.changedAt = now;
        this.nextSnapshotAt = now;
    }

    /** Returns whether the component has failed and has not recovered since. */
    public boolean isDown() {
        return down;
    }

    /** Records a failure, unless the component is down. */
    public void fails(long at) {
        if (!down) {
            change(/* fails= */ true, at);
        }
    }

    /** Records a recovery, if the component is down. */
    public void works(long at) {
        if (down) {
            change(/* fails= */ false, at);
        }
    }

    /**
     * Records a change between up and down. The time may precede that of the last change, because threads can arrive in
     * a different order than they read the clock.
     */
    private synchronized void change(boolean fails, long at) {
        if (down == fails) {
            return;
        }
        long passed = Math.max(0, at - changedAt);
        snapshotIfDue(at);
        if (fails) {
            failures++;
        } else {
            repairs++;
            repairedNanos += passed;
        }
        changedAt += passed;
        down = fails;
    }

    /** Takes a snapshot unless this minute has one, and drops those that no window needs. */
    private void snapshotIfDue(long at) {
        if (at - nextSnapshotAt >= 0) {
            snapshots.add(currentCounters(at));
            nextSnapshotAt = minuteOf(at) + STEP;
            while (at - snapshots.element().until > LONGEST_WINDOW + STEP) {
                snapshots.remove();
            }
        }
    }

    /** Returns the start of the minute that contains a time. */
    private long minuteOf(long time) {
        return since + Math.max(0, time - since) / STEP * STEP;
    }

    private Snapshot currentCounters(long at) {
        return new Snapshot(at, failures, repairs, repairedNanos, down, changedAt);
    }

    /**
     * Returns the totals of a window.
     *
     * @param windowNanos its length, which is extended by up to a minute; or {@link #EVER}
     */
    public synchronized Tally seen(long now, long windowNanos) {
        Snapshot present = currentCounters(now);
        if (windowNanos == EVER) {
            return present.at(now, since);
        }
        long from = minuteOf(now - windowNanos);
        // The first snapshot from then on has the counters as they were at the start of the window.
        Snapshot then = snapshots.stream()
                .filter(each -> each.until - from >= 0)
                .findFirst()
                .orElse(present);
        return present.at(now, since).minus(then.at(from, since));
    }
}
