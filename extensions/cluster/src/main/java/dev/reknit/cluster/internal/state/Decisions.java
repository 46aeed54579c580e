package dev.reknit.cluster.internal.state;

import dev.reknit.cluster.internal.protocol.Command;
import dev.reknit.cluster.internal.protocol.RecordedOutcome;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Which calls of one object wait for an outcome in the log, and the outcomes recorded so far; see {@code Outcomes}. It
 * follows from the log alone, so all members agree on it. Guarded by the monitor of the {@link ReplicatedState}, except
 * for the volatile field.
 */
public final class Decisions {
    public static final long NONE = Long.MAX_VALUE;

    /** How long calls are compared after a member has reported another variant. */
    private static final long COMPARED_MILLIS = TimeUnit.MINUTES.toMillis(1);

    /** By the place of the first call; only those that the saved state does not include yet. */
    private final NavigableMap<Long, RecordedOutcome> recorded = new TreeMap<>();

    /** The variant of the last call; 0 before the first. */
    private long variant;

    private long comparedUntilMillis;
    private volatile long undecidedFrom = NONE;

    /** Changes with each decision, so that only the first of the proposals for one history counts. */
    private long version;

    /** Notes a call. It waits for a decision if it follows one of another variant, or one that waits. */
    void called(long place, long millis, long callersVariant) {
        boolean changes = variant != 0 && callersVariant != 0 && callersVariant != variant;
        if (undecidedFrom == NONE && (changes || isCompared(millis))) {
            undecidedFrom = place;
        }
        if (callersVariant != 0) {
            version = variant == 0 ? place : version; // Distinguishes it from a removed object with the same key.
            variant = callersVariant;
        }
    }

    /** Notes that a member has another variant than a caller. */
    void differ(long millis) {
        comparedUntilMillis = millis + COMPARED_MILLIS;
    }

    boolean isCompared(long millis) {
        return millis < comparedUntilMillis;
    }

    /** Returns whether a member with another variant should report that again. */
    boolean expiresSoon(long millis) {
        return !isCompared(millis + COMPARED_MILLIS / 2);
    }

    /**
     * Records an outcome, unless the history has changed since it was computed.
     *
     * @param lastCall the place of the object's last call
     */
    boolean decide(Command.Decide decision, long place, long lastCall) {
        if (decision.version() != version) {
            return false;
        }
        RecordedOutcome outcome = decision.outcome();
        version = place;
        recorded.put(outcome.first(), outcome);
        if (outcome.last() >= undecidedFrom) {
            undecidedFrom = outcome.last() >= lastCall ? NONE : outcome.last() + 1;
        }
        return true;
    }

    /** Drops the outcome that includes a skipped call, and invalidates the proposals that may include it. */
    void skipped(long place) {
        RecordedOutcome outcome = covering(place);
        if (outcome != null) {
            recorded.remove(outcome.first());
        }
        version = variant == 0 ? version : -place;
    }

    /** Forgets the outcomes that a saved state includes. */
    void forgetUpTo(long place) {
        if (!recorded.isEmpty()) {
            recorded.values().removeIf(each -> each.last() <= place);
        }
    }

    long variant() {
        return variant;
    }

    public long version() {
        return version;
    }

    /** Returns the place from which on calls wait for a decision; {@link #NONE} if none does. Needs no lock. */
    public long undecidedFrom() {
        return undecidedFrom;
    }

    /** Returns the first place from which on a call has an outcome, or waits for one. */
    long comparedFrom() {
        return recorded.isEmpty() ? undecidedFrom : Math.min(recorded.firstKey(), undecidedFrom);
    }

    @Nullable
    RecordedOutcome covering(long place) {
        Map.Entry<Long, RecordedOutcome> before = recorded.floorEntry(place);
        return before != null && before.getValue().last() >= place ? before.getValue() : null;
    }

    /** Returns the first outcome with a state that includes a call; null if there is none. */
    @Nullable
    RecordedOutcome stateIncluding(long place) {
        return recorded.values().stream()
                .filter(each -> each.last() >= place && each.hasState())
                .findFirst()
                .orElse(null);
    }

    void write(DataOutput to) throws IOException {
        to.writeLong(variant);
        to.writeLong(comparedUntilMillis);
        to.writeLong(undecidedFrom);
        to.writeLong(version);
        to.writeInt(recorded.size());
        for (RecordedOutcome each : recorded.values()) {
            each.write(to);
        }
    }

    void read(DataInput from) throws IOException {
        variant = from.readLong();
        comparedUntilMillis = from.readLong();
        undecidedFrom = from.readLong();
        version = from.readLong();
        for (int left = from.readInt(); left > 0; left--) {
            RecordedOutcome outcome = RecordedOutcome.read(from);
            recorded.put(outcome.first(), outcome);
        }
    }
}
