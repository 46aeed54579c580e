package dev.reknit.runtime.circuitbreaker;

import dev.reknit.runtime.Description;

/** A circuit breaker, to be looked at and operated by JMX. */
@Description("A circuit breaker")
public interface CircuitBreakerMXBean {
    @Description("How many outcomes the window has by which it decides; 0 unless it is closed")
    int getWindowCalls();

    @Description("How many outcomes in the window are failures")
    int getWindowFailures();

    @Description("CLOSED, OPEN, HALF_OPEN, FORCED_OPEN, FORCED_CLOSED or DISABLED")
    String getState();

    @Description("Calls that failed")
    long getFailures();

    @Description("Calls that took too long")
    long getSlowCalls();

    @Description("Calls that were rejected")
    long getRejected();

    @Description("How often it has opened of its own accord")
    long getOpened();

    @Description("How long it has been open in all, in milliseconds")
    long getOpenMillis();

    @Description("Rejects all calls from now on")
    void forceOpen();

    @Description("Lets all calls pass from now on, and goes on watching them")
    void forceClosed();

    @Description("Lets all calls pass from now on, and watches none")
    void disable();

    @Description("Ends what was forced: closed, with an empty window")
    void reset();
}
