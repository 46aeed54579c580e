package dev.reknit.runtime.jmx;

import dev.reknit.runtime.Description;
import dev.reknit.runtime.view.ProgramView;
import java.util.Map;

/** The JMX interface for process-wide state. */
@Description("Process-wide state of Reknit")
public interface ReknitMXBean {
    @Description("The version of Reknit; unknown if it does not run from its jar")
    String getVersion();

    @Description("Number of guarded methods, counted once per receiver class")
    int getMethods();

    @Description("A JSON snapshot of methods with their policy settings and the source of each, breakers,"
            + " bulkheads, rate limits, pools and stores")
    String getProgram();

    @Description("Returns the snapshot of Program as open data, without the names of durable objects")
    default ProgramView view() {
        throw new UnsupportedOperationException();
    }

    @Description("Returns the values of the meters whose names start with one of the prefixes, by name and tags")
    default Map<String, Long> meterValues(String[] prefixes) {
        throw new UnsupportedOperationException();
    }

    /**
     * Returns the failure statistics of methods, pools and pool instances, by name. The values, as recorded by
     * {@link dev.reknit.runtime.reliability.Lifetimes}, are: failures, nanoseconds up, repairs, nanoseconds down, the
     * number of instances in a pool, and how many of those instances must work.
     */
    @Description("Failure statistics of methods, pools and instances, by name: failures, nanoseconds up,"
            + " repairs, nanoseconds down, pool size, and required instances")
    Map<String, long[]> getLifetimes();

    @Description("The Lifetimes of the last 1 to 1,440 minutes")
    Map<String, long[]> lifetimesOfLast(long minutes);

    @Description("Returns why settings are not in effect, by the method, field or file that has them")
    default Map<String, String> rejectedSettings() {
        throw new UnsupportedOperationException();
    }

    @Description("Returns whether the JVM has begun to shut down")
    default boolean stopping() {
        throw new UnsupportedOperationException();
    }

    @Description("Number of meters")
    int getMeters();

    @Description("Whether first-attempt successes are counted and attempts are timed. Failed, retried and"
            + " rejected calls are always counted")
    boolean isCountingSuccesses();

    /** Enables or disables the counting of successes. It stays enabled while a metrics exporter needs it. */
    void setCountingSuccesses(boolean on);

    /**
     * Returns the latest events, one per line. Recording starts with the first call of this method.
     *
     * @param number the number of the last event already seen; 0 for all
     * @return the number of the latest event, followed by the lines
     */
    @Description("The latest events, one per line; recording starts with the first call of this operation")
    String[] eventsAfter(long number);

    @Description("Like eventsAfter, but each line begins with the qualified name of its method, if any, and a tab")
    default String[] eventsWithMethodsAfter(long number) {
        throw new UnsupportedOperationException();
    }
}
