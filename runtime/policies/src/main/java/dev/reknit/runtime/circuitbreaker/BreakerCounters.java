package dev.reknit.runtime.circuitbreaker;

import dev.reknit.BreakerState;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;

/**
 * The counters of a breaker since its creation. Successes are not counted, so that the fast path writes nothing.
 * Thread-safe.
 */
public final class BreakerCounters {
    /** The time spent in each state, in the order of {@link BreakerState}. */
    private final AtomicLongArray nanos = new AtomicLongArray(6);

    private final LongAdder failures = new LongAdder();
    private final LongAdder slow = new LongAdder();
    private final LongAdder rejected = new LongAdder();
    private final LongAdder opened = new LongAdder();

    BreakerCounters() {}

    /** Returns the number of recorded failures. */
    public long failures() {
        return failures.sum();
    }

    /** Returns the number of finished calls that were slow, whatever their outcome. */
    public long slow() {
        return slow.sum();
    }

    /** Returns the number of rejected calls. */
    public long rejected() {
        return rejected.sum();
    }

    /** Returns how often the breaker has opened automatically, including after a trial. */
    public long opened() {
        return opened.sum();
    }

    long nanos(BreakerState state) {
        return nanos.get(state.ordinal());
    }

    void failed() {
        failures.increment();
    }

    void wasSlow() {
        slow.increment();
    }

    void wasRejected() {
        rejected.increment();
    }

    void hasOpened() {
        opened.increment();
    }

    void was(BreakerState state, long forNanos) {
        nanos.getAndAdd(state.ordinal(), forNanos);
    }
}
