package dev.reknit.runtime.hedge;

import java.util.concurrent.atomic.LongAdder;

/** The latencies and the hedge count of one method. Thread-safe. */
public final class Hedging {
    private final Latencies latencies = new Latencies();
    private final LongAdder started = new LongAdder();

    Latencies latencies() {
        return latencies;
    }

    void start() {
        started.increment();
    }

    /** How many second attempts were started. */
    public long started() {
        return started.sum();
    }
}
