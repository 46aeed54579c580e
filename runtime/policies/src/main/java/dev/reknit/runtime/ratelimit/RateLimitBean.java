package dev.reknit.runtime.ratelimit;

import dev.reknit.runtime.Managed;

/** A rate limit as JMX sees it. */
final class RateLimitBean implements Managed, RateLimitMXBean {
    private volatile RateLimitState limiter;

    RateLimitBean(RateLimitState limiter) {
        this.limiter = limiter;
    }

    /** Switches this bean to another limiter after the scope of the rate limit has changed. */
    void show(RateLimitState current) {
        limiter = current;
    }

    @Override
    public String beanType() {
        return "RateLimit";
    }

    @Override
    public Class<?> beanInterface() {
        return RateLimitMXBean.class;
    }

    @Override
    public long getAccepted() {
        return limiter.acceptedTotal();
    }

    @Override
    public long getRejected() {
        return limiter.rejectedTotal();
    }

    @Override
    public String getDescription() {
        return limiter.toString();
    }
}
