package dev.reknit.runtime.ratelimit;

import dev.reknit.runtime.Description;

/** The JMX interface of a rate limit. */
@Description("A rate limit")
public interface RateLimitMXBean {
    @Description("Permitted calls; exact while no call is in progress")
    long getAccepted();

    @Description("Rejected calls")
    long getRejected();

    @Description("The limit and its current usage")
    String getDescription();
}
