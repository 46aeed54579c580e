package dev.reknit.runtime.internal;

import org.jspecify.annotations.Nullable;

/**
 * An attempt that a circuit breaker or bulkhead has admitted, as the calls within that attempt see it on any thread.
 * They belong to the attempt until the tracking of its {@link #work()} has ended. Thread-safe.
 */
public final class AdmittedAttempt {
    /** No attempts. */
    public static final AdmittedAttempt[] NONE = {};

    private final long id;
    private final UnfinishedWork work = new UnfinishedWork();
    private volatile boolean succeeded;

    /** A layer whose policy admits attempts. */
    public interface Source {
        /** Returns the running attempt; null if the layer has not admitted one itself. */
        @Nullable
        AdmittedAttempt admitted();
    }

    /**
     * Creates an attempt.
     *
     * @param id the {@linkplain AdmissionStack#newId id} of the breaker or bulkhead
     */
    public AdmittedAttempt(long id) {
        this.id = id;
    }

    long id() {
        return id;
    }

    /** Returns the work that keeps the admission in use. */
    public UnfinishedWork work() {
        return work;
    }

    /** Ends the attempt, unless it has unfinished work. Returns whether it has ended. */
    public boolean end(boolean success) {
        succeeded = success;
        return work.endIfIdle();
    }

    /** Returns whether the attempt has ended with a success. */
    public boolean hasSucceeded() {
        return work.hasEnded() && succeeded;
    }
}
