package dev.reknit.runtime.circuitbreaker;

import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Counts running calls by their start time, so that the slow ones can be counted without a list. Time is in steps of
 * 1,024 ns from an origin. Calls that began in the same <i>part</i>, a sixteenth of the slow-call threshold, share a
 * counter in a ring. When a counter is reused for a later part, its remaining calls are slow, and move to a separate
 * count. A call therefore counts as slow at most a sixteenth late, and never early. Lock-free and of constant size;
 * calls that are being moved may be missed for a moment.
 */
final class InFlightCalls {
    static final int PARTS = 16;

    /**
     * The parts of the threshold, plus two for the partial parts at either end, so that a counter is reused only when
     * all its calls are slow.
     */
    private static final int RING_SIZE = PARTS + 2;

    private static final int COUNT_BITS = 24;
    private static final long COUNT_MASK = (1L << COUNT_BITS) - 1;

    /**
     * The ring of counters. Each holds the number of its part, modulo 2^40, in the high bits, and the count in the low
     * bits.
     */
    private final AtomicLongArray counters = new AtomicLongArray(RING_SIZE);

    /** The number of running calls whose counter was reused. They are all slow. */
    private final AtomicLong displaced = new AtomicLong();

    private final long slowSteps;
    private final long partSteps;

    /**
     * Creates an empty counter.
     *
     * @param slowSteps the duration, in steps of 1,024 ns, above which a call is slow
     */
    InFlightCalls(long slowSteps) {
        this.slowSteps = slowSteps;
        this.partSteps = Math.max(1, -Math.floorDiv(-slowSteps, PARTS)); // Rounds up.
        for (int i = 0; i < RING_SIZE; i++) {
            counters.setPlain(i, packed(i, 0));
        }
    }

    long slowSteps() {
        return slowSteps;
    }

    /** Adds a call that begins at a step. */
    void begin(long step) {
        long part = part(step);
        int at = Math.floorMod(part, RING_SIZE);
        while (true) {
            long found = counters.get(at);
            long partsAhead = partsAhead(part, found);
            if (partsAhead < 0) {
                // This thread was delayed for so long that the counter has been reused.
                displaced.getAndIncrement();
                return;
            }
            if (counters.compareAndSet(at, found, partsAhead == 0 ? found + 1 : packed(part, 1))) {
                if (partsAhead > 0) {
                    displaced.getAndAdd(found & COUNT_MASK);
                }
                return;
            }
        }
    }

    /** Removes a call that began at a step. */
    void end(long step) {
        long part = part(step);
        int at = Math.floorMod(part, RING_SIZE);
        while (true) {
            long found = counters.get(at);
            if (partsAhead(part, found) != 0) {
                displaced.getAndDecrement();
                return;
            }
            if (counters.compareAndSet(at, found, found - 1)) {
                return;
            }
        }
    }

    /** Returns how many running calls have exceeded the threshold. */
    int slow(long step) {
        long sum = displaced.get();
        for (int i = 0; i < RING_SIZE; i++) {
            long found = counters.get(i);
            long count = found & COUNT_MASK;
            if (count > 0) {
                long part = part(step) - partsAhead(part(step), found);
                long latestBegin = (part + 1) * partSteps - 1;
                sum += step - latestBegin > slowSteps ? count : 0;
            }
        }
        return (int) Math.max(0, Math.min(sum, Integer.MAX_VALUE));
    }

    private long part(long step) {
        return Math.floorDiv(step, partSteps);
    }

    private static long packed(long part, long count) {
        return part << COUNT_BITS | count;
    }

    /** Returns the difference between a part and the part that the packed counter {@code found} belongs to. */
    private static long partsAhead(long part, long found) {
        // A counter has only the lower bits of its part, so subtract before the shift, where the result wraps around.
        return ((part << COUNT_BITS) - (found & ~COUNT_MASK)) >> COUNT_BITS;
    }
}
