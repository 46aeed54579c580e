package dev.reknit.runtime.jmx;

import dev.reknit.runtime.Description;
import java.util.Map;

/** The program as a whole. */
@Description("The program as a whole")
public interface ReknitMXBean {
    @Description("The version of Reknit; unknown if it does not run from its jar")
    String getVersion();

    @Description("How many methods are guarded, by the classes they were called on")
    int getMethods();

    @Description(
            "All that there is, as one JSON object: methods with the values of their policies and where each was set, breakers, bulkheads, rate limits, pools and stores")
    String getProgram();

    /**
     * How often methods, pools and their instances failed, by their names: failures, nanoseconds up, repairs, nanoseconds down,
     * instances of a pool, and how many of them must work, as {@link dev.reknit.runtime.reliability.Lifetimes} has them.
     */
    @Description(
            "How often methods, pools and their instances failed, by their names: failures, nanoseconds up, repairs, nanoseconds down, instances of a pool, and how many of them must work")
    Map<String, long[]> getLifetimes();

    @Description("The Lifetimes of the last 1 to 1,440 minutes")
    Map<String, long[]> lifetimesOfLast(long minutes);

    @Description("How many meters can be read")
    int getMeters();

    @Description(
            "Whether calls that succeed at once are counted, and how long attempts take is measured. Calls that fail, are retried or rejected are counted always")
    boolean isCountingSuccesses();

    /** Has successes counted; or no longer, unless an exporter of numbers wants them. */
    void setCountingSuccesses(boolean on);

    /**
     * The latest events, one a line; they are kept from the first call on.
     *
     * @param number those after it; 0 for all
     * @return the number of the latest event, followed by the lines
     */
    @Description("The latest events, one a line; they are kept from the first call on")
    String[] eventsAfter(long number);
}
