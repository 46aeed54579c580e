package dev.reknit.runtime.metrics;

import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Counts the calls of one plan whose first attempt succeeds and concerns no policy further. Each such call is one more in
 * a {@link Counter} of every policy, so one count serves them all. Safe for use by many threads at once.
 *
 * @hidden Internal; not part of the API.
 */
public final class SuccessCount {
    private final LongAdder count = new LongAdder();

    /** For calls that the other had no memory for a new stripe for. */
    private final AtomicLong rest = new AtomicLong();

    private final @Nullable Outages outages;

    SuccessCount(List<Counter> counters, @Nullable Outages outages) {
        this.outages = outages;
        counters.forEach(each -> each.include(this));
    }

    /** A call has succeeded. Never throws, since the call's result is on its way to the caller. */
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
