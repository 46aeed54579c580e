package dev.reknit.runtime.ratelimit;

import dev.reknit.runtime.Description;

/** A rate limit, to be looked at by JMX. */
@Description("A rate limit")
public interface RateLimitMXBean {
    @Description("How many calls were let in. Exact while there are none")
    long getAccepted();

    @Description("How many calls were rejected")
    long getRejected();

    @Description("What the limit is, and how much of it is used")
    String getDescription();
}
