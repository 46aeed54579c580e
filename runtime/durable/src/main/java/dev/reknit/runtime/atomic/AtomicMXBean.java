package dev.reknit.runtime.atomic;

import dev.reknit.runtime.Description;

/** An atomic method. Calls that are part of another one are not counted. */
@Description("An atomic method")
public interface AtomicMXBean {
    @Description("Calls whose changes were kept")
    long getCommitted();

    @Description("Calls that have changed nothing, since they failed")
    long getRolledBack();

    @Description("Calls of which it is known only in the next process whether their changes are kept")
    long getInDoubt();

    @Description("Durable objects that were changed, all calls together")
    long getObjects();

    @Description("How often a call had to wait for an object")
    long getWaits();

    @Description("How often a call has waited for too long")
    long getTimeouts();

    @Description("How often calls waited for each other in a circle")
    long getDeadlocks();
}
