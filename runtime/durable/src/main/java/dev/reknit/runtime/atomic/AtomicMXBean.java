package dev.reknit.runtime.atomic;

import dev.reknit.runtime.Description;

/** The JMX view of an atomic method. A call that is nested in another atomic call is not counted. */
@Description("An atomic method")
public interface AtomicMXBean {
    @Description("Calls that committed")
    long getCommitted();

    @Description("Calls that rolled back")
    long getRolledBack();

    @Description("Calls whose outcome is in doubt until the next start")
    long getInDoubt();

    @Description("Total number of durable objects changed")
    long getObjects();

    @Description("Waits for an object lock")
    long getWaits();

    @Description("Lock timeouts")
    long getTimeouts();

    @Description("Detected deadlocks")
    long getDeadlocks();
}
