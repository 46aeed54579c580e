package dev.reknit.runtime.metrics;

import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongSupplier;

/**
 * The metrics {@code ft.redundant.member.*} of one member of a pool. Thread-safe, and without allocation.
 *
 * <p>A call keeps its start in one number, the <i>stamp</i>, which has the time in its upper bits, and the binary
 * length of the {@linkplain Sampling sampling weight} in the lower four.
 *
 * @hidden Internal; not part of the API.
 */
public final class MemberMeters {

    /** The stamp of a call that is not timed. */
    public static final long UNTIMED = 0;

    private static final int WEIGHT_BITS = 4;
    private static final long WEIGHT_MASK = (1 << WEIGHT_BITS) - 1;

    /** A strong reference to the set, since the registry keeps none. */
    private final MeterSet set;

    private final Map<Outcome, Counter> calls = new EnumMap<>(Outcome.class);
    private final Histogram duration;
    private final Sampling sampling;
    private final LongSupplier nanoTime;

    /** The end of a call of a member. */
    public enum Outcome {
        SUCCEEDED,
        FAILED,
        /** The caller has stopped waiting, or another member was faster. */
        ABANDONED
    }

    /** Creates and shows the meters. */
    public MemberMeters(Metrics metrics, String pool, String member, LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        set = new MeterSet(metrics, pool);
        for (Outcome each : Outcome.values()) {
            calls.put(
                    each,
                    set.counter(Catalogue.MEMBER_CALLS, member, each.name().toLowerCase(Locale.ROOT)));
        }
        duration = set.histogram(Catalogue.MEMBER_DURATION, member);
        sampling = Objects.requireNonNull(set.sampling(nanoTime));
        metrics.show(set);
    }

    /** Returns the stamp of a call that begins now. */
    public long begin() {
        int weight = sampling.pick();
        return weight == 0
                ? UNTIMED
                : nanoTime.getAsLong() << WEIGHT_BITS | (Integer.numberOfTrailingZeros(weight) + 1);
    }

    /** Counts a call that ends now. */
    public void ended(Outcome outcome, long stamp) {
        Objects.requireNonNull(calls.get(outcome)).increment();
        if (stamp != UNTIMED && set.countsSuccesses()) {
            long nanos = ((nanoTime.getAsLong() << WEIGHT_BITS) - (stamp & ~WEIGHT_MASK)) >> WEIGHT_BITS;
            duration.record(Math.max(0, nanos), 1 << (int) ((stamp & WEIGHT_MASK) - 1));
        }
    }
}
