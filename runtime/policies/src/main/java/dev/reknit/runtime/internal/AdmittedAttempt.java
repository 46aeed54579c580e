package dev.reknit.runtime.internal;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * An attempt that a circuit breaker or bulkhead has admitted, as the calls within that attempt see it on any thread.
 * They belong to the attempt until the tracking of its {@link #work()} has ended. Thread-safe.
 *
 * <p>An instance serves one of the two policies. A breaker uses the <i>ticket</i> that it has issued to the attempt,
 * and the <i>tally</i> of the outcomes of nested calls. A bulkhead lends the attempt's permit to one nested call at a
 * time, through {@link #borrow}, {@link #offerTo} and {@link #giveBack}.
 */
public final class AdmittedAttempt {
    /** No attempts. */
    public static final AdmittedAttempt[] NONE = {};

    /** The bit of a {@link #tally()} that shows that the attempt has ended. */
    public static final long ENDED = 1L << 31;

    private final long id;
    private final long ticket;
    private final AtomicLong tally;
    private final UnfinishedWork work = new UnfinishedWork();

    /** See {@link #isNoticed()}. */
    private boolean isNoticed;

    /** Whether a call within this attempt has borrowed its permit. */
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

        /** Receives each exception within a failure that a policy has caused, before any layer classifies it. */
        default void failedBy(Throwable cause) {}
    }

    /**
     * Creates an attempt.
     *
     * @param id the {@linkplain AdmissionStack#newId id} of the breaker or bulkhead
     * @param ticket the breaker's ticket; 0 for a bulkhead
     */
    public AdmittedAttempt(long id, long ticket, long tally) {
        this.id = id;
        this.ticket = ticket;
        this.tally = tally == 0 ? new AtomicLong() : new AtomicLong(tally); // Avoids a volatile write.
    }

    /** Returns the breaker's ticket. */
    public long ticket() {
        return ticket;
    }

    /** Returns the outcomes of the inner calls, as the breaker encodes them. */
    public AtomicLong tally() {
        return tally;
    }

    /**
     * Returns whether a call has found this attempt in an {@link AdmissionStack}, and may still use it. False is
     * reliable only after the threads that were in the attempt have left it, and have published their writes.
     */
    public boolean isNoticed() {
        return isNoticed;
    }

    AdmittedAttempt noticed() {
        isNoticed = true;
        return this;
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
        boolean wasFree = !lent;
        lent = true;
        return wasFree;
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
        // If the permit is free, take it and give it back, which passes it to the first borrower.
        if (borrow()) {
            giveBack();
        }
    }

    /** Passes the lent permit to the next borrower that accepts it, if any. */
    public void giveBack() {
        BooleanSupplier next;
        // The permit counts as lent while a borrower is asked, which happens outside of the lock.
        do {
            synchronized (this) {
                next = borrowers == null ? null : borrowers.poll();
                lent = next != null;
            }
        } while (next != null && !next.getAsBoolean());
    }

    /** Ends a breaker's attempt. Adds flags, among them {@link #ENDED}, to the tally, and returns its previous value. */
    public long end(long flags) {
        work.end();
        return tally.getAndAdd(flags);
    }
}
