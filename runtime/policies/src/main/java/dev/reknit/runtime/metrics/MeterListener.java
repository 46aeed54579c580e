package dev.reknit.runtime.metrics;

/**
 * Receives meters as they are added and removed. Calls are serialized, and run on the thread that builds a plan, so
 * they should be quick. Exceptions are logged and otherwise ignored.
 */
public interface MeterListener {
    /** A meter can be read from now on. */
    void added(Meter meter);

    /** Reports that a meter's source is gone; it now reads 0. */
    default void removed(Meter meter) {}

    /**
     * Reports a value recorded in a histogram, for exporters that keep their own. Called concurrently, on the threads
     * of the calls, but not for calls that the listener itself makes.
     *
     * @param value in the unit of the meter's type
     * @param times how many values it stands for, since not every call is {@linkplain Sampling timed}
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
