package dev.reknit.runtime.event;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The rate limit of one source of log lines: a bucket of ten tokens, refilled by one token per second. Callers pass in
 * the current time. Thread-safe.
 *
 * <p>It uses the virtual scheduling form of the generic cell rate algorithm (ITU-T I.371, annex A), which stores the
 * time at which the bucket would be full. Suppressing a line, which happens often during an outage, therefore takes no
 * lock and only updates a counter.
 */
final class LogBudget {
    static final int BURST = 10;
    static final long REFILL_NANOS = TimeUnit.SECONDS.toNanos(1);
    static final int MAX_INSTANCES = 1_000;

    private static final long UNUSED = Long.MIN_VALUE;

    private final AtomicLong fullAt = new AtomicLong(UNUSED);
    private final AtomicLong suppressed = new AtomicLong();

    @GuardedBy("this")
    private final Map<String, LogBudget> ofInstances = new HashMap<>();

    /**
     * Like {@link #take(long)}, with a bucket for each instance of a pool. While {@link #MAX_INSTANCES} buckets are
     * refilling, further instances share this one.
     */
    synchronized long take(String instance, long nanoTime) {
        if (ofInstances.size() >= MAX_INSTANCES) {
            ofInstances.values().removeIf(each -> each.fullAt.get() - nanoTime <= 0);
        }
        LogBudget own = ofInstances.size() < MAX_INSTANCES
                ? ofInstances.computeIfAbsent(instance, _ -> new LogBudget())
                : ofInstances.getOrDefault(instance, this);
        return own.take(nanoTime);
    }

    /**
     * Takes a token for a log line. Returns the number of lines suppressed since the last written line, or -1 if this
     * line must be suppressed too.
     */
    long take(long nanoTime) {
        while (true) {
            long full = fullAt.get();
            long toRefill = full == UNUSED ? 0 : Math.max(0, full - nanoTime);
            if (toRefill > (BURST - 1) * REFILL_NANOS) {
                suppressed.incrementAndGet();
                return -1;
            }
            if (fullAt.compareAndSet(full, nanoTime + toRefill + REFILL_NANOS)) {
                return suppressed.getAndSet(0);
            }
        }
    }
}
