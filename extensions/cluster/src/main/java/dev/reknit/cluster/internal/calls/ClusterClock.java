package dev.reknit.cluster.internal.calls;

import dev.reknit.cluster.internal.protocol.Protocol;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * The time of day according to the majority of the members. Each reading of another member's clock is extrapolated with
 * the monotonic clock, so the reading stays valid while that member is down, and when this member's clock jumps.
 * Thread-safe.
 */
public final class ClusterClock {
    /**
     * The maximum difference from the median of all clocks. If this member's clock differs by more, the median is used
     * instead.
     */
    static final long TOLERANCE_MILLIS = Protocol.CLOCK_TOLERANCE_MILLIS;

    private final LongSupplier wall;
    private final LongSupplier monotonic;
    private final LongSupplier lastCall;

    /** For each member, the difference between its time of day and the local monotonic clock. */
    private final Map<String, Long> offsets = new HashMap<>();

    private volatile long[] sorted = {};

    /** The clock of this machine; a part of the environment, so that tests can set it. */
    public record Wall(LongSupplier millis) {}

    /**
     * Creates a clock. All suppliers return milliseconds; {@code lastCall} returns the time of the last call in the
     * log.
     */
    ClusterClock(LongSupplier wall, LongSupplier monotonic, LongSupplier lastCall) {
        this.wall = wall;
        this.monotonic = monotonic;
        this.lastCall = lastCall;
    }

    /** Returns this member's time, or the median of all clocks if it is an outlier. */
    long millis() {
        long own = wall.getAsLong();
        long now = monotonic.getAsLong();
        long[] others = sorted;
        long median = ranked(others.length / 2, own - now, others) + now;
        // An even number of clocks has two medians. The earlier one is safer, because the log's time can never go back.
        // Use the later one only if the log has already passed the earlier one.
        if (others.length % 2 == 1 && median < lastCall.getAsLong() - TOLERANCE_MILLIS) {
            median = ranked(others.length / 2 + 1, own - now, others) + now;
        }
        return Math.abs(own - median) <= TOLERANCE_MILLIS ? own : median;
    }

    /** Returns the element at an index of a sorted array, as if another value had been inserted. */
    private static long ranked(int index, long inserted, long[] values) {
        long atMost = index < values.length ? Math.min(inserted, values[index]) : inserted;
        return index > 0 ? Math.max(atMost, values[index - 1]) : atMost;
    }

    /**
     * Records the time that a member has just reported. A slow answer does not replace an earlier reading. The reported
     * time may be as old as the round trip, so only a difference beyond the round-trip time counts as skew.
     */
    synchronized void read(String member, long millis, long roundTripMillis) {
        boolean slow = roundTripMillis > TOLERANCE_MILLIS / 2;
        if (!slow || !offsets.containsKey(member)) {
            long age = slow ? Math.max(0, Math.min(wall.getAsLong() - millis, roundTripMillis)) : 0;
            offsets.put(member, millis + age - monotonic.getAsLong());
            sort();
        }
    }

    /** Forgets the members that have left. */
    synchronized void retain(Collection<String> members) {
        offsets.keySet().retainAll(members);
        sort();
    }

    private void sort() {
        sorted = offsets.values().stream().mapToLong(Long::longValue).sorted().toArray();
    }
}
