package dev.reknit.runtime.metrics;

import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Counts the calls of one plan that succeed on the fast path. Each such call would add one to a {@link Counter} of
 * every policy, so those counters share this single count. Thread-safe.
 *
 * @hidden Internal; not part of the API.
 */
public final class SuccessCount {
    private final LongAdder count = new LongAdder();

    /** Counts the calls for which the adder could not allocate a cell. */
    private final AtomicLong rest = new AtomicLong();

    private final @Nullable Outages outages;

    SuccessCount(List<Counter> counters, @Nullable Outages outages) {
        this.outages = outages;
        counters.forEach(each -> each.include(this));
    }

    /** Counts a call. Never throws, because the result is already on its way to the caller. */
    public void increment() {
        try {
            if (outages != null) {
                outages.end();
            }
            count.increment();
        } catch (VirtualMachineError noRoom) {
            rest.getAndIncrement();
        }
    }

    long value() {
        return count.sum() + rest.get();
    }
}
