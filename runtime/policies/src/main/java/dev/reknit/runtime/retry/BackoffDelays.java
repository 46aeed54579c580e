package dev.reknit.runtime.retry;

import dev.reknit.Backoff;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/**
 * How long to wait before each retry. A pure function of its arguments.
 *
 * @param capsJitter whether the maximum of an exponential backoff applies after the jitter, instead of before
 */
record BackoffDelays(RetrySettings settings, boolean capsJitter) {
    BackoffDelays(RetrySettings settings) {
        this(settings, /* capsJitter= */ false);
    }

    /**
     * The wait before a retry.
     *
     * @param retry the number of the retry, from 1
     * @param requested the minimum wait that the callee asked for; zero for none
     * @return nanoseconds, 0 or more
     */
    long before(int retry, Duration requested, RandomGenerator random) {
        boolean capped = capsJitter && settings.backoff() == Backoff.EXPONENTIAL;
        long wait = capped ? exponential(retry) : grown(retry);
        long hint = TimeUnit.NANOSECONDS.convert(requested);
        long own = between(Math.max(0, wait - jitter(wait)), plusJitter(wait), random);
        own = capped ? Math.min(own, settings.maxDelayNanos()) : own;
        // Add jitter to the requested wait, so that callers that received the same hint do not all retry at the same
        // moment.
        return hint > 0 ? Math.max(own, between(hint, plusJitter(hint), random)) : own;
    }

    /** The wait before jitter. */
    long grown(int retry) {
        long first = settings.delayNanos();
        long longest = settings.maxDelayNanos();
        if (settings.backoff() == Backoff.EXPONENTIAL) {
            return Math.min(longest, exponential(retry));
        }
        return settings.backoff() == Backoff.FIBONACCI ? fibonacci(retry, first, longest) : first;
    }

    private long exponential(int retry) {
        return (long) (settings.delayNanos() * Math.pow(settings.factor(), retry - 1));
    }

    private static long fibonacci(int retry, long first, long longest) {
        if (first == 0) {
            return 0;
        }
        long before = first;
        long current = first;
        for (int i = 1; i < retry && current < longest; i++) {
            long sum = before + current;
            before = current;
            current = sum < 0 ? Long.MAX_VALUE : sum;
        }
        return Math.min(current, longest);
    }

    private long jitter(long wait) {
        return settings.jitterRatio() > 0 ? (long) (wait * settings.jitterRatio()) : settings.jitterNanos();
    }

    private long plusJitter(long wait) {
        long jitter = jitter(wait);
        return wait > Long.MAX_VALUE - 1 - jitter ? Long.MAX_VALUE - 1 : wait + jitter;
    }

    private static long between(long low, long high, RandomGenerator random) {
        return low >= high ? low : random.nextLong(low, high + 1);
    }
}
