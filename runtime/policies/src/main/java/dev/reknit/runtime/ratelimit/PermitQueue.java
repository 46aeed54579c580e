package dev.reknit.runtime.ratelimit;

import dev.reknit.runtime.time.Clock;
import dev.reknit.runtime.time.Daemons;
import dev.reknit.runtime.time.Scheduler;
import dev.reknit.runtime.time.Scheduler.Cancellable;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * The calls that wait for a permit of one limiter, in order of arrival. One timer hands out permits as they become
 * available. No permits are reserved in advance, so a cancelled call uses no permit, and changed settings apply to
 * waiting calls.
 *
 * <p>A call joins the queue only if it can get a permit in time after the calls ahead of it are served. This bounds the
 * queue. Guarded by the limiter.
 */
final class PermitQueue {
    private final RateLimiter limiter;
    private final Clock clock;
    private final Scheduler scheduler;
    private final Map<CompletableFuture<Long>, Waiting> waiting = new LinkedHashMap<>();

    /** The permits that all waiting calls need. */
    private long needed;

    private volatile boolean empty = true;
    private Cancellable timer = () -> {};

    /** The time at which the first waiting call may get its permits, and for which the timer is set. */
    private long nextPermitNanos;

    /** A lower bound for the deadlines of all waiting calls. */
    private long earliestDeadline;

    private record Waiting(int permits, long deadline) {}

    PermitQueue(RateLimiter limiter, Clock clock, Scheduler scheduler) {
        this.limiter = limiter;
        this.clock = clock;
        this.scheduler = scheduler;
    }

    boolean isEmpty() {
        return empty;
    }

    /**
     * Requests permits. The future completes, now or later, with {@link Limit#TAKEN}, or if the request is rejected,
     * with the nanoseconds after which to try again.
     *
     * @param request must not have dependent stages yet, since they would run under the lock; cancel it to leave the
     *     queue
     */
    void add(CompletableFuture<Long> request, int permits, long maxWaitNanos) {
        long now = clock.nanoTime();
        long wait = empty ? limiter.poll(permits) : estimateWait(permits, now);
        if (wait == Limit.TAKEN || wait > maxWaitNanos) {
            if (wait != Limit.TAKEN) {
                limiter.count(/* accepted= */ false);
            }
            request.complete(wait);
            return;
        }
        long deadline = now + maxWaitNanos;
        if (empty || deadline - earliestDeadline < 0) {
            earliestDeadline = deadline;
        }
        if (empty) {
            wakeAfter(wait, now);
        }
        waiting.put(request, new Waiting(permits, deadline));
        needed += permits;
        empty = false;
        var _ = request.whenComplete((outcome, cancelled) -> withdraw(request));
    }

    /**
     * Hands out the available permits, and rejects the calls whose deadline comes before the next permit. The timer is
     * cancelled only when it is replaced or the queue is empty, so that it repeats this method after an error.
     */
    void drain() {
        synchronized (limiter) {
            while (!empty) {
                long now = clock.nanoTime();
                long wait = limiter.poll(permitsOfFirst());
                if (wait != Limit.TAKEN) {
                    wakeAfter(wait, now);
                    if (earliestDeadline - nextPermitNanos < 0) {
                        expire(wait);
                    }
                    return;
                }
                finish(waiting.keySet().iterator().next(), Limit.TAKEN);
            }
        }
    }

    /** Estimates the wait of a request behind the queued ones. It is at least 1, because 0 means {@code TAKEN}. */
    private long estimateWait(int permits, long now) {
        long untilFirstIsServed = nextPermitNanos - now;
        return Math.max(
                1,
                untilFirstIsServed
                        + limiter.settings().backlogNanos(waiting.size(), needed - permitsOfFirst() + permits));
    }

    /** Returns the permits that the first waiting call needs. */
    private int permitsOfFirst() {
        return waiting.values().iterator().next().permits();
    }

    private void wakeAfter(long wait, long now) {
        nextPermitNanos = now + wait;
        timer = Daemons.reschedule(timer, scheduler, wait, this::drain);
    }

    /** Rejects the calls whose deadline comes before the next permit, and recomputes {@link #earliestDeadline}. */
    private void expire(long wait) {
        long earliest = nextPermitNanos + RateLimitNumbers.LONGEST_NANOS;
        for (var each : new LinkedHashMap<>(waiting).entrySet()) {
            long deadline = each.getValue().deadline();
            if (deadline - nextPermitNanos < 0) {
                limiter.count(/* accepted= */ false);
                finish(each.getKey(), wait);
            } else if (deadline - earliest < 0) {
                earliest = deadline;
            }
        }
        earliestDeadline = earliest;
    }

    /** Completes a request in a separate task, because completing it runs the body of an asynchronous method. */
    private void finish(CompletableFuture<Long> request, long outcome) {
        var _ = Daemons.schedule(scheduler, 0, () -> request.complete(outcome));
        withdraw(request); // Comes last, so that the request stays queued if scheduling fails.
    }

    private void withdraw(CompletableFuture<Long> request) {
        synchronized (limiter) {
            Waiting left = waiting.remove(request);
            needed -= left == null ? 0 : left.permits();
            if (left != null && waiting.isEmpty()) {
                empty = true;
                timer.cancel();
            }
        }
    }
}
