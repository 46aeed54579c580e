package dev.reknit.runtime.bulkhead;

import dev.reknit.runtime.Description;

/** A bulkhead, to be looked at by JMX. */
@Description("A bulkhead")
public interface BulkheadMXBean {
    @Description("How many attempts may run at a time now")
    int getLimit();

    @Description("How many attempts run")
    int getRunning();

    @Description("How many calls wait")
    int getWaiting();

    @Description("How many attempts were let in")
    long getAccepted();

    @Description("How many attempts were rejected")
    long getRejected();
}
