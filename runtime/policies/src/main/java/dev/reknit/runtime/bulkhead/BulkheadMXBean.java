package dev.reknit.runtime.bulkhead;

import dev.reknit.runtime.Description;

/** The JMX interface of a bulkhead. */
@Description("A bulkhead")
public interface BulkheadMXBean {
    @Description("Current limit on concurrent attempts")
    int getLimit();

    @Description("Running attempts")
    int getRunning();

    @Description("Queued calls")
    int getWaiting();

    @Description("Accepted attempts")
    long getAccepted();

    @Description("Rejected attempts")
    long getRejected();
}
