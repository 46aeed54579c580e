package dev.reknit.runtime.durable.outbox;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The outboxes of an object whose shared store schedules their deliveries among all processes. Thread-safe. */
public interface SharedOutboxes {
    /** The right to deliver the next message of an outbox. */
    interface Turn {
        /** Returns the failed attempts of that message, in all processes. */
        int failures();

        /**
         * Commits a change of the outbox, unless another attempt was recorded since; returns whether it did.
         *
         * @param failures of the next message; 0 if this one leaves the queue
         * @param delayNanos the backoff, or 0
         */
        boolean attempted(int failures, long delayNanos, Runnable change);
    }

    /**
     * Reserves the next message of an outbox for this process.
     *
     * @param awaitedFailures the number of failures whose backoff the caller has waited for, or -1
     * @return null if none is due, another process is delivering, or the object is closed
     */
    @Nullable
    Turn claim(String outbox, int awaitedFailures);

    /** Makes the store's list of waiting outboxes agree with the state. */
    void relistOutboxes();

    /** Reads the latest committed state, after the running call of this process has ended. */
    <T extends @Nullable Object> T readCommitted(Supplier<T> read);

    /** Runs a task with the row locked, and commits it. */
    <T> T locked(Supplier<T> task);

    Object object();

    boolean isClosed();
}
