package dev.reknit.runtime.jmx;

import dev.reknit.runtime.Description;
import java.util.List;
import java.util.Map;

/** A guarded method, as called on objects of a class. */
@Description("A guarded method, as called on objects of a class")
public interface MethodMXBean {
    @Description("Fully qualified name of the receiver's class")
    String getClassName();

    @Description("The method and the simple names of its parameters' types")
    String getMethod();

    @Description("The policies in effect, outermost first")
    List<String> getPolicies();

    @Description("Whether any policy is in effect")
    boolean isGuarded();

    /**
     * Returns the number of calls that returned a value. {@link ReknitMXBean#isCountingSuccesses} determines which of
     * these calls are counted.
     */
    @Description("Calls that returned a value")
    long getReturned();

    @Description("Calls that threw an exception")
    long getThrown();

    @Description("Calls that invoked a fallback")
    long getFallbacks();

    @Description("Retries made")
    long getRetries();

    @Description("All meters of the method by name and tags; for a histogram, its count")
    Map<String, Long> getNumbers();
}
