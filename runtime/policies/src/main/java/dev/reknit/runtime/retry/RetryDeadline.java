package dev.reknit.runtime.retry;

import dev.reknit.runtime.Deadline;
import dev.reknit.runtime.Run;
import dev.reknit.runtime.time.Watch;

/**
 * The {@code maxDuration} of one call, which nested calls see as a deadline. A blocking call registers it with the
 * {@link Watch} of its thread. An asynchronous call changes threads, and so keeps a {@link Deadline}.
 */
final class RetryDeadline {
    private static final long NONE = 0;

    private final Run run;
    private final long maxNanos;
    private long ticket = NONE;
    private Deadline deadline = Deadline.NONE;

    /**
     * Creates the deadline of a call. If the admission has already started a deadline, that deadline is continued.
     *
     * @param maxNanos the time within which retries may begin; 0 for no limit
     * @param begun the admission's ticket from the watch; 0 or less if there is none
     */
    RetryDeadline(Run run, long maxNanos, long begun) {
        this.run = run;
        this.maxNanos = maxNanos;
        if (begun > 0) {
            ticket = begun;
            if (run.method().asynchronous()) {
                deadline = Deadline.ofCall(run.environment(), begun);
                end();
            }
        }
    }

    /**
     * Starts the deadline, unless it has started.
     *
     * @return the time left, in nanoseconds; {@link Watch#NEVER} if there is no limit
     */
    long startAndGetLeftNanos() {
        if (maxNanos == 0) {
            return Watch.NEVER;
        }
        if (ticket != NONE) {
            return watch().leftNanos(ticket);
        }
        if (deadline != Deadline.NONE) {
            return deadline.leftNanos();
        }
        if (run.method().asynchronous()) {
            deadline = Deadline.in(run.environment(), maxNanos);
        } else {
            ticket = watch().enter(maxNanos, /* interrupts= */ false);
        }
        return maxNanos;
    }

    /** Unregisters the call from the watch. */
    void end() {
        if (ticket != NONE) {
            boolean always = watch().leave(ticket);
            ticket = NONE;
        }
    }

    Deadline deadline() {
        return deadline;
    }

    private Watch watch() {
        return run.environment().watch();
    }
}
