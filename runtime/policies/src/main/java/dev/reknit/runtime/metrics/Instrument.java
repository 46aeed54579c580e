package dev.reknit.runtime.metrics;

/** The storage behind a {@link Meter}, within one {@link MeterSet}. */
sealed interface Instrument permits Counter, Gauge, Histogram {
    /** The count or the present value. */
    long value();

    /** Returns the recorded values; empty unless this is a histogram. */
    default Distribution distribution() {
        return Distribution.EMPTY;
    }
}
