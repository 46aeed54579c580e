package dev.reknit.runtime.bulkhead;

import dev.reknit.Bulkhead;
import dev.reknit.TimeoutException;
import dev.reknit.runtime.Deadline;
import dev.reknit.runtime.FailureMatcher;
import dev.reknit.runtime.Run;
import dev.reknit.runtime.time.Clock;
import java.net.SocketTimeoutException;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Feeds finished attempts to a {@link TimeoutLimit}, a {@link GradientLimit} or both, and applies the lower of
 * their limits to the permits. Thread-safe.
 *
 * <p>The ticket of an attempt has the cell of its permit in the lowest bits, and its <i>start</i> in the others. The
 * start is a time while latencies are needed, and otherwise a sequence number, which saves reading the clock.
 *
 * <pre>
 * bits 63 to 7   the time or the sequence number
 * bit  6         UNTIMED: set for a sequence number
 * bits 5 to 0    the cell of {@link StripedPermits}
 * </pre>
 *
 * <p>{@link #begun} supplies the start. The timeout limit learns the outcome from {@link #answered} on the fast path,
 * or else from {@link #decided}. The gradient limit learns the latency from {@link #ended}, when the permit is
 * released.
 */
final class AdaptiveLimit {
    /** The bit of a start that marks it as a sequence number. */
    private static final long UNTIMED = StripedPermits.MAX_CELLS;

    /** The start of an attempt under a fixed limit. It is the sequence number 0, which {@link #begun} skips. */
    static final long NO_START = UNTIMED;

    /** The distance between two starts, which leaves the bits of the cell and of {@link #UNTIMED} free. */
    private static final long STEP = 2 * UNTIMED;

    private final Permits permits;
    private final Clock clock;

    /** Guards both limits. */
    private final ReentrantLock lock = new ReentrantLock();

    private final TimeoutLimit timeouts;
    private final @Nullable GradientLimit gradient;
    private final boolean followsTimeouts;
    private int maxLimit;

    /** Orders the attempts while their latency is not needed. Races do no harm, since a rough order is enough. */
    private long sequence;

    AdaptiveLimit(Permits permits, Bulkhead settings, Clock clock) {
        this.permits = permits;
        this.clock = clock;
        maxLimit = settings.value();
        followsTimeouts = settings.adaptToTimeouts();
        sequence = nowAsStart();
        timeouts = new TimeoutLimit(sequence);
        gradient = settings.adaptive() ? new GradientLimit(maxLimit, now()) : null;
    }

    /** Returns whether this limit adapts to the same signals as the settings ask for. */
    boolean matches(Bulkhead settings) {
        return settings.adaptive() == (gradient != null) && settings.adaptToTimeouts() == followsTimeouts;
    }

    boolean followsTimeouts() {
        return followsTimeouts;
    }

    /** Returns whether timeouts have lowered the limit. */
    boolean isShedding() {
        return timeouts.isLimiting();
    }

    /** Changes the upper bound. */
    void upperBound(int bound) {
        lock.lock();
        try {
            maxLimit = bound;
            if (gradient != null) {
                gradient.upperBound(bound);
            }
            applyLimit();
        } finally {
            lock.unlock();
        }
    }

    /** Returns the start of an attempt for its ticket: a sequence number, or the time rounded to 128 ns. */
    long begun() {
        boolean limiting = timeouts.isLimiting();
        if (gradient == null && !limiting) {
            sequence += STEP;
            return avoidSpecialTickets(sequence) | UNTIMED;
        }
        long now = nowAsStart();
        if (limiting && lock.tryLock()) {
            try {
                // Keep later sequence numbers above this time, so that both kinds of start stay in order.
                sequence = now - sequence > 0 ? now : sequence;
                timeouts.admitted(now);
                boolean wasLifted = !timeouts.isLimiting();
                if (wasLifted) {
                    applyLimit();
                }
            } finally {
                lock.unlock();
            }
        }
        return avoidSpecialTickets(now);
    }

    /**
     * Skips the starts at which a ticket could equal a special ticket of {@code Admission}: {@code QUIET} is 0, and
     * {@code NOT_ENTERED} and {@code LEFT} are the two lowest values.
     */
    private static long avoidSpecialTickets(long start) {
        return start == 0 || start == Long.MIN_VALUE ? start + STEP : start;
    }

    /**
     * Records the outcome of an attempt, before its permit is released. Failures other than timeouts, and
     * cancellations, say nothing about the server's queue.
     *
     * @param abandoned whether the attempt has no outcome, because its caller has stopped waiting
     */
    void decided(long ticket, Run run, boolean abandoned) {
        Throwable failure = abandoned ? null : run.failure();
        if (hasTimedOut(run, abandoned, failure)) {
            record(start(ticket), /* timedOut= */ true);
        } else if (!abandoned && !run.verdict().failure()) {
            answered(ticket);
        }
    }

    /** Returns whether an attempt was stopped after its own or an enclosing deadline, or has failed with a timeout. */
    private static boolean hasTimedOut(Run run, boolean abandoned, @Nullable Throwable failure) {
        boolean stopped = abandoned || failure != null || Thread.currentThread().isInterrupted();
        if (stopped && (run.isPastDeadline() || Deadline.remainingNanos(run.environment()) == 0)) {
            return true;
        }
        return failure != null && FailureMatcher.hasCause(failure, AdaptiveLimit::isTimeout);
    }

    /** Compares one class by name, because the runtime does not require the module {@code java.net.http}. */
    private static boolean isTimeout(Throwable failure) {
        return failure instanceof TimeoutException
                || failure instanceof SocketTimeoutException
                || failure instanceof java.util.concurrent.TimeoutException
                || failure.getClass().getName().equals("java.net.http.HttpTimeoutException");
    }

    /** Records an answer, before its permit is released. */
    void answered(long ticket) {
        // Without a start, the answer cannot be ordered among the other attempts.
        if (start(ticket) == NO_START) {
            return;
        }
        if (timeouts.isLimiting()) {
            record(start(ticket), /* timedOut= */ false);
        } else {
            timeouts.answered(start(ticket));
        }
    }

    private void record(long start, boolean timedOut) {
        lock.lock();
        try {
            int before = timeouts.limit();
            if (timedOut) {
                timeouts.timedOut(start, isTime(start), now(), permits.running());
            } else {
                timeouts.answered(start, isTime(start), now(), permits.running());
            }
            if (timeouts.limit() != before) {
                applyLimit();
            }
        } finally {
            lock.unlock();
        }
    }

    /**
     * Records the latency of an attempt whose work has ended, before its permit is released. A thread that cannot
     * acquire the lock at once skips its sample, since a mean does not need every sample.
     */
    void ended(long ticket, boolean failed) {
        if (gradient == null || !isTime(ticket) || !lock.tryLock()) {
            return;
        }
        try {
            if (gradient.ended(start(ticket), now(), permits.running(), failed)) {
                applyLimit();
            }
        } finally {
            lock.unlock();
        }
    }

    /** Records that an attempt has found no permit, and returns whether the limit has risen. */
    boolean exhausted() {
        if (!timeouts.isLimiting() || !lock.tryLock()) {
            return false;
        }
        try {
            boolean raised = timeouts.exhausted(now(), permits.running());
            if (raised) {
                applyLimit();
            }
            return raised;
        } finally {
            lock.unlock();
        }
    }

    /** Gives the permits the lower of the two limits, which may be higher than before. */
    private void applyLimit() {
        assert lock.isHeldByCurrentThread();
        permits.measured(this, Math.min(gradient == null ? maxLimit : gradient.limit(), timeouts.limit()));
    }

    private long now() {
        return clock.nanoTime();
    }

    /** Returns the time, rounded down to a multiple of {@link #STEP}. */
    private long nowAsStart() {
        return now() & -STEP;
    }

    private static long start(long ticket) {
        return ticket & -StripedPermits.MAX_CELLS;
    }

    private static boolean isTime(long start) {
        return (start & UNTIMED) == 0;
    }
}
