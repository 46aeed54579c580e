package dev.reknit.runtime.internal;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.BooleanSupplier;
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

    /** Whether an asynchronous call within this attempt uses its permit. */
    @GuardedBy("this")
    private boolean lent;

    /** The calls that wait for that permit; null before the first. */
    @GuardedBy("this")
    private @Nullable Queue<BooleanSupplier> borrowers;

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

    /** Lends the permit to the caller, who must {@link #giveBack} it. Returns false if it is already lent. */
    public synchronized boolean borrow() {
        boolean free = !lent;
        lent = true;
        return free;
    }

    /**
     * Offers the permit to a borrower as soon as it is free.
     *
     * @param borrower returns whether it accepts the permit
     */
    public void offerTo(BooleanSupplier borrower) {
        synchronized (this) {
            borrowers = borrowers == null ? new ArrayDeque<>() : borrowers;
            borrowers.add(borrower);
        }
        if (borrow()) {
            giveBack();
        }
    }

    /** Passes the lent permit to the next borrower that accepts it, if any. */
    public void giveBack() {
        BooleanSupplier next;
        do {
            synchronized (this) {
                next = borrowers == null ? null : borrowers.poll();
                lent = next != null;
            }
        } while (next != null && !next.getAsBoolean());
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
