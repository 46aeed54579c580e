package dev.reknit.runtime.metrics;

/**
 * Receives meters as they are added and removed. Calls are serialized, and run on the thread that builds a plan, so
 * they should be quick. Exceptions are logged and otherwise ignored.
 */
public interface MeterListener {
    /** Reports a new meter, which can be read from now on. */
    void added(Meter meter);

    /** Reports that a meter's source is gone; it now reads 0. */
    default void removed(Meter meter) {}

    /**
     * Reports a value recorded in a histogram, for exporters that keep their own histograms. Called concurrently on the
     * threads of the measured calls, but not for guarded calls that the listener itself makes.
     *
     * @param value the value, in the unit of the meter's type
     * @param times the number of calls that the value represents, since not every call is {@linkplain Sampling timed}
     */
    default void measured(Meter meter, long value, int times) {}

    /**
     * Returns whether this listener needs first-attempt successes counted and attempts timed. Called once, on
     * subscription. The default is true.
     */
    default boolean wantsSuccesses() {
        return true;
    }
}
