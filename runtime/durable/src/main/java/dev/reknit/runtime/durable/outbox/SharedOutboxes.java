package dev.reknit.runtime.durable.outbox;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The outboxes of an object whose shared store schedules their deliveries among all processes. Thread-safe. */
public interface SharedOutboxes {
    /** The right to deliver the next message of an outbox. */
    interface Turn {
        /** Returns the number of failed attempts to deliver the message, counted over all processes. */
        int failures();

        /**
         * Records a delivery attempt by committing a change of the outbox. Returns false, and commits nothing, if
         * another attempt was recorded since this turn began.
         *
         * @param failures the failure count of the outbox's next message; 0 if the attempted message leaves the queue
         * @param delayNanos the backoff, or 0
         */
        boolean attempted(int failures, long delayNanos, Runnable change);
    }

    /**
     * Reserves the next message of an outbox for this process.
     *
     * @param awaitedFailures the message's failure count, if the caller has waited out the backoff for it; otherwise -1
     * @return null if none is due, another process is delivering, or the object is closed
     */
    @Nullable
    Turn claim(String outbox, int awaitedFailures);

    /** Updates the store's list of outboxes with pending messages, so that it matches the object's state. */
    void relistOutboxes();

    /** Reads the latest committed state, after the running call of this process has ended. */
    <T extends @Nullable Object> T readCommitted(Supplier<T> read);

    /** Runs a task with the object's row locked, and commits the task's changes. */
    <T> T locked(Supplier<T> task);

    Object object();

    boolean isClosed();
}
