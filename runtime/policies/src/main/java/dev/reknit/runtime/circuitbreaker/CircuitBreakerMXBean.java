package dev.reknit.runtime.circuitbreaker;

import dev.reknit.runtime.Description;

/** The JMX interface of a circuit breaker. */
@Description("A circuit breaker")
public interface CircuitBreakerMXBean {
    @Description("Outcomes in the sliding window; 0 unless the breaker is closed")
    int getWindowCalls();

    @Description("Failures in the sliding window")
    int getWindowFailures();

    @Description("CLOSED, OPEN, HALF_OPEN, FORCED_OPEN, FORCED_CLOSED or DISABLED")
    String getState();

    @Description("Calls that failed")
    long getFailures();

    @Description("Calls that took too long")
    long getSlowCalls();

    @Description("Calls that were rejected")
    long getRejected();

    @Description("Times that the breaker has opened automatically")
    long getOpened();

    @Description("Total time spent open, in milliseconds")
    long getOpenMillis();

    @Description("Rejects all calls from now on")
    void forceOpen();

    @Description("Admits all calls from now on, and still records their outcomes")
    void forceClosed();

    @Description("Admits all calls from now on, and records nothing")
    void disable();

    @Description("Returns to the closed state with an empty window, ending any forced state")
    void reset();
}
