package dev.reknit.runtime.jmx;

import dev.reknit.runtime.Description;
import java.util.List;
import java.util.Map;

/** A guarded method, as called on objects of a class. */
@Description("A guarded method, as called on objects of a class")
public interface MethodMXBean {
    @Description("The class of the objects, by its full name")
    String getClassName();

    @Description("The method and the simple names of its parameters' types")
    String getMethod();

    @Description("The policies in effect, outermost first")
    List<String> getPolicies();

    @Description("Whether any policy is in effect")
    boolean isGuarded();

    /** Calls that ended with a value; see {@link ReknitMXBean#isCountingSuccesses} for which are counted. */
    @Description("Calls that ended with a value")
    long getReturned();

    @Description("Calls that ended with an exception")
    long getThrown();

    @Description("Calls that a fallback was asked for")
    long getFallbacks();

    @Description("Retries made")
    long getRetries();

    @Description("All meters of the method by name and tags; of a histogram, how many values there are")
    Map<String, Long> getNumbers();
}
