package dev.reknit.cluster.internal.state;

import dev.reknit.cluster.internal.protocol.RecordedOutcome;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Tracks which calls of one object still wait for an outcome in the log, and the outcomes recorded so far. This data is
 * derived from the log alone, so all members agree on it. A call that neither has an outcome nor waits for one predates
 * the recording of outcomes. Guarded by the monitor of the {@link ReplicatedState}, except for the volatile field.
 */
public final class Decisions {
    public static final long NONE = Long.MAX_VALUE;

    /** How long proposals include large states after a member has reported that it computes a different outcome. */
    private static final long DIFFERING_MILLIS = TimeUnit.MINUTES.toMillis(1);

    /** The recorded outcomes that the saved state does not include yet, by the place of their first call. */
    private final NavigableMap<Long, RecordedOutcome> recorded = new TreeMap<>();

    private long differingUntilMillis;
    private volatile long undecidedFrom = NONE;

    /** Returns the place of the first call that waits for a decision; {@link #NONE} if none does. Needs no lock. */
    public long undecidedFrom() {
        return undecidedFrom;
    }

    void undecidedFrom(long place) {
        undecidedFrom = place;
    }

    void record(RecordedOutcome outcome) {
        recorded.put(outcome.first(), outcome);
    }

    /** Drops the outcomes that end at or after a place. Returns the first place whose call then needs a decision. */
    long revokeFrom(long place) {
        RecordedOutcome outcome = covering(place);
        NavigableMap<Long, RecordedOutcome> revoked = recorded.tailMap(outcome == null ? place : outcome.first(), true);
        long first = revoked.isEmpty() ? undecidedFrom : revoked.firstKey();
        revoked.clear();
        return first;
    }

    /** Forgets the outcomes that a saved state includes. */
    void forgetUpTo(long place) {
        if (!recorded.isEmpty()) {
            recorded.values().removeIf(each -> each.last() <= place);
        }
    }

    List<RecordedOutcome> recorded() {
        return List.copyOf(recorded.values());
    }

    /** Returns the earliest place such that every call from that place onward has an outcome or waits for one. */
    long recordedFrom() {
        return recorded.isEmpty() ? undecidedFrom : recorded.firstKey();
    }

    @Nullable
    RecordedOutcome covering(long place) {
        Map.Entry<Long, RecordedOutcome> before = recorded.floorEntry(place);
        return before != null && before.getValue().last() >= place ? before.getValue() : null;
    }

    /**
     * Returns the first outcome that carries a state which includes the call at the given place; null if there is none.
     */
    @Nullable
    RecordedOutcome stateIncluding(long place) {
        return recorded.values().stream()
                .filter(each -> each.last() >= place && each.hasState())
                .findFirst()
                .orElse(null);
    }

    /** Notes that a member has failed to reproduce an outcome. */
    void differ(long millis) {
        differingUntilMillis = millis + DIFFERING_MILLIS;
    }

    boolean isDiffering(long millis) {
        return millis < differingUntilMillis;
    }

    /**
     * Returns whether the period in which proposals carry large states ends soon, so that a member that still computes
     * different outcomes should report the difference again.
     */
    boolean expiresSoon(long millis) {
        return !isDiffering(millis + DIFFERING_MILLIS / 2);
    }

    void write(DataOutput to) throws IOException {
        to.writeLong(differingUntilMillis);
        to.writeLong(undecidedFrom);
        to.writeInt(recorded.size());
        for (RecordedOutcome each : recorded.values()) {
            each.write(to);
        }
    }

    void read(DataInput from) throws IOException {
        differingUntilMillis = from.readLong();
        undecidedFrom = from.readLong();
        for (int left = from.readInt(); left > 0; left--) {
            record(RecordedOutcome.read(from));
        }
    }
}
