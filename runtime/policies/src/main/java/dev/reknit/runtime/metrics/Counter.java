package dev.reknit.runtime.metrics;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.LongAdder;

/**
 * A monotonic counter. Thread-safe; a reading includes all increments that happened before it.
 *
 * @hidden Internal; not part of the API.
 */
public final class Counter implements Instrument {
    private final LongAdder count = new LongAdder();

    /**
     * The success counts that this counter shares with other counters. They are never removed, so the counter's value
     * never decreases.
     */
    private final List<SuccessCount> shared = new CopyOnWriteArrayList<>();

    Counter() {}

    /** Increments the counter by one. */
    public void increment() {
        count.increment();
    }

    /** Increments the counter by the given amount. */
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
