package dev.reknit.runtime.metrics;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.LongAdder;

/**
 * Counts. Safe for use by many threads at once; what was counted before a read that sees it is read.
 *
 * @hidden Internal; not part of the API.
 */
public final class Counter implements Instrument {
    private final LongAdder count = new LongAdder();

    /** What is counted for this and other counters at once. None is ever taken out, so the sum does not go down. */
    private final List<SuccessCount> shared = new CopyOnWriteArrayList<>();

    Counter() {}

    /** Counts one. */
    public void increment() {
        count.increment();
    }

    /** Counts several. */
    public void add(long more) {
        count.add(more);
    }

    void include(SuccessCount more) {
        shared.add(more);
    }

    @Override
    public long value() {
        long sum = count.sum();
        for (SuccessCount each : shared) {
            sum += each.value();
        }
        return sum;
    }
}
