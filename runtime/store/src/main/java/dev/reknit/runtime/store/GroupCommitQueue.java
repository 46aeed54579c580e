package dev.reknit.runtime.store;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The records that have been appended, but not yet taken by the writer thread. Appending threads fill one of two
 * batches while the writer has the other. Thread-safe.
 *
 * <p>Threads that were acknowledged together return with their next records one after another. If the writer started
 * with the first of them, all others would wait for two fsyncs. It therefore waits for as many threads as it expects,
 * for at most a fraction of an fsync. A single thread is never delayed.
 *
 * <p>If only one thread is expected and no batch is in flight, that thread <em>claims</em> the batch, and commits it
 * instead of the writer. Groups are faster with the writer, which wakes their members while the first ones append.
 *
 * <p>Groups and virtual threads still have to wake the writer, which takes a noticeable part of a fast fsync. While
 * records follow their acknowledgements within one fsync, the writer therefore polls for that long instead of parking.
 *
 * <p>A batch takes these steps:
 *
 * <ol>
 *   <li>{@link #add} fills it. That method, {@link #await} and {@link #hasten} may make its deadline earlier.
 *   <li>{@link #swap} puts it <em>in flight</em>, for the writer in {@link #take}, or for a caller that claims it and
 *       then calls {@link #fetchClaimed}.
 *   <li>{@link #noteFsync} reports its fsync.
 *   <li>The writer calls {@link #finishTaken}, and a claimant {@link #finishClaimed}. A claimant that has failed calls
 *       {@link #abandonClaimed} instead, and {@link #take} then returns the batch to the writer.
 * </ol>
 *
 * <p>With a remote folder, records may instead leave the batch during the first step: {@link #offer} <em>stages</em>
 * them, so that a caller can commit them in its own transaction. They keep their deadline, at which the writer commits
 * them unless the caller has.
 *
 * <p>The parked writer wakes at its {@link #alarm}. No wake-up is lost, because the alarm is never later than the
 * {@link #deadline} unless a batch is in flight. Whoever makes the deadline earlier therefore calls
 * {@link #wakeWriterBy}. That does nothing while a batch is in flight, so a claimant calls it again when it finishes.
 * The writer itself checks the deadline before it parks. Two further fields only save work: {@link #urgent} ends the
 * polling, and {@link #shortestDelay} avoids reading the clock for each record.
 */
final class GroupCommitQueue {
    // The extremes of a delay or deadline.
    private static final long AT_ONCE = 0;
    private static final long NEVER = Long.MAX_VALUE;

    /** The upper limit of both {@link #maxWaitNanos} and {@link #maxPollNanos}. */
    private static final long WAIT_LIMIT_NANOS = 200_000;

    /**
     * The number of attempts to take the lock before parking. The lock is usually held for under 100 ns, and parking
     * takes microseconds.
     */
    private static final int LOCK_ATTEMPTS = 100;

    /**
     * How often the writer polls for work before it parks. The polling takes about 30 µs, as long as waking a parked
     * thread.
     */
    private static final int SPINS = Runtime.getRuntime().availableProcessors() == 1 ? 0 : 1_000;

    /** How far a batch may exceed its maximum size during an outage. */
    private static final int OVERFLOW_BYTES = 32 << 20;

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition workAvailable = lock.newCondition();
    private final Condition roomAvailable = lock.newCondition();
    private final int maxBytes;
    /** Reports whether the remote storage is unavailable. */
    private final BooleanSupplier outage;

    // The records.

    /** The batch to which records are being appended. */
    @GuardedBy("lock")
    private Batch filling;

    /** The batch in flight, also if its claimant has abandoned it. Otherwise the spare one for the next swap. */
    @GuardedBy("lock")
    private Batch inFlightOrSpare;

    /** The first record that has not been put in flight. The records from here up to {@link #filling} are staged. */
    @GuardedBy("lock")
    private long firstUntaken;

    @GuardedBy("lock")
    private boolean closed;

    /** False while the log still ends with the clean-shutdown marker of an earlier close. */
    @GuardedBy("lock")
    private boolean needsShutdownMarker;

    // When the writer takes the batch that is being filled. A swap resets all of this except the alarm.

    private final long origin = System.nanoTime();

    /** The writer's deadline, as {@link System#nanoTime} minus {@link #origin}. */
    @GuardedBy("lock")
    private long deadline = NEVER;

    /** Whether {@link #deadline} is {@link #AT_ONCE}. The polling writer reads this flag without the lock. */
    private volatile boolean urgent;

    /** The shortest delay in the batch. A later record with an equal or longer delay cannot be due earlier. */
    @GuardedBy("lock")
    private long shortestDelay = NEVER;

    /**
     * When the parked writer wakes by itself, on the scale of {@link #deadline}. A claim leaves this unchanged, so that
     * the later deadlines of the next records need no signal.
     */
    @GuardedBy("lock")
    private long alarm = NEVER;

    // Who commits the batch in flight. These fields are also used without the lock.

    /** Whether a batch is being committed. Whoever has set this flag may use the state of the {@link LogWriter}. */
    private volatile boolean inFlight;

    /** The caller that has claimed the batch in flight. */
    private volatile @Nullable Thread claimant;

    /** The claimed batch, until {@link #fetchClaimed} returns it once. Used only by the claimant. */
    private @Nullable Batch unfetched;

    /** Why the claimant has left the batch in flight to the writer. */
    private volatile @Nullable Throwable claimFailure;

    // How many threads a batch waits for, and for how long.

    /** The number of records that threads wait for in the batch that is being filled. */
    @GuardedBy("lock")
    private int awaitedFilling;

    /** The same count for the batch that was put in flight last. */
    @GuardedBy("lock")
    private int awaitedInFlight;

    /**
     * The number of waiting threads in the last round. The batch is written as soon as this many threads have arrived.
     */
    @GuardedBy("lock")
    private int expected = 1;

    /** The maximum wait for the expected threads, which is short compared with an fsync. */
    @GuardedBy("lock")
    private long maxWaitNanos;

    // How long the writer polls before it parks.

    /** The longest time for which the writer polls: that of the last fsync, within a limit. Used only by the writer. */
    private long maxPollNanos;

    /** How long the writer has waited for the last batch. Used only by the writer. */
    private long idleNanos = NEVER;

    GroupCommitQueue(
            Batch first, Batch spare, int maxBytes, long next, boolean needsShutdownMarker, BooleanSupplier outage) {
        this.outage = outage;
        this.filling = first;
        this.inFlightOrSpare = spare;
        this.maxBytes = maxBytes;
        this.needsShutdownMarker = needsShutdownMarker;
        this.firstUntaken = next;
        first.begin(next);
    }

    // ---- appending

    /**
     * Adds a record, and blocks while the batch is full.
     *
     * @param awaited whether a thread waits for the record; the batch is due once all expected threads are waiting
     * @param claimable whether this thread may commit a batch; after an awaited record, it must call
     *     {@link #fetchClaimed}
     * @return the record's number; -1 if the queue is closed
     */
    long add(int type, RecordWriter data, long delayNanos, boolean awaited, Predicate<Batch> claimable) {
        spinThenLock();
        try {
            while (filling.bytes() >= maxBytes && !closed && !mayOverflow()) {
                roomAvailable.awaitUninterruptibly();
            }
            if (closed) {
                return -1;
            }
            long sequence = filling.add(type, data);
            needsShutdownMarker = true;
            if (awaited) {
                claimOrHasten(delayNanos, claimable);
            } else {
                hastenBy(delayNanos);
            }
            return sequence;
        } finally {
            lock.unlock();
        }
    }

    /**
     * Returns whether a full batch may grow further. During an outage new calls are rejected, and calls that have
     * already begun must not block until the outage ends.
     */
    @GuardedBy("lock")
    private boolean mayOverflow() {
        return outage.getAsBoolean() && filling.bytes() - maxBytes < OVERFLOW_BYTES;
    }

    /**
     * Offers the pending records for staging, and removes them from this queue if they are staged. The writer still
     * wakes at their deadline, and may then find an empty batch.
     */
    void offer(Predicate<Batch> staging) {
        spinThenLock();
        try {
            if (!closed && !filling.isEmpty() && staging.test(filling)) {
                filling.begin(filling.next());
                roomAvailable.signalAll();
            }
        } finally {
            lock.unlock();
        }
    }

    /** Wakes the threads that wait for space, since a full batch may grow during an outage. */
    void wakeForOutage() {
        lock.lock();
        try {
            roomAvailable.signalAll();
        } finally {
            lock.unlock();
        }
    }

    private void spinThenLock() {
        for (int i = 0; i < LOCK_ATTEMPTS; i++) {
            if (lock.tryLock()) {
                return;
            }
            Thread.onSpinWait();
        }
        lock.lock();
    }

    // ---- deadlines

    /**
     * Notes that a thread now waits for a record that was added earlier. This has the same effect on the deadline as
     * adding an awaited record.
     *
     * @throws IllegalArgumentException if no record has that number
     */
    void await(long sequence, long delayNanos, Predicate<Batch> claimable) {
        spinThenLock();
        try {
            if (sequence >= filling.next()) {
                throw new IllegalArgumentException("position " + sequence
                        + "; allowed: up to the last that was appended, " + (filling.next() - 1));
            }
            if (sequence >= firstUntaken) {
                claimOrHasten(delayNanos, claimable);
            } else {
                awaitedInFlight++; // The record is already being written.
            }
        } finally {
            lock.unlock();
        }
    }

    /** Requests that an earlier record is written immediately, without waiting for it. */
    void hasten(long sequence) {
        spinThenLock();
        try {
            if (sequence >= firstUntaken && sequence < filling.next()) {
                hastenBy(AT_ONCE);
            }
        } finally {
            lock.unlock();
        }
    }

    /**
     * Counts a waiting thread. Once all expected threads wait, this thread claims the batch, or the writer is woken.
     */
    @GuardedBy("lock")
    private void claimOrHasten(long delayNanos, Predicate<Batch> claimable) {
        awaitedFilling++;
        if (awaitedFilling < expected) {
            hastenBy(Math.max(delayNanos, maxWaitNanos));
            return;
        }
        boolean isAlone = expected <= 1 && !inFlight && !closed;
        // Recycling an oversized batch allocates, and a caller must not fail once its record has been added.
        if (isAlone && !inFlightOrSpare.isOversized() && claimable.test(filling)) {
            swap();
            unfetched = inFlightOrSpare;
            claimant = Thread.currentThread();
        } else {
            hastenBy(AT_ONCE);
        }
    }

    /** Moves the writer's deadline to at most the given delay from now. A full batch is due immediately. */
    @GuardedBy("lock")
    private void hastenBy(long delayNanos) {
        if (filling.bytes() >= maxBytes) {
            delayNanos = AT_ONCE;
        }
        if (delayNanos < shortestDelay) {
            shortestDelay = delayNanos;
            long requested = delayNanos == AT_ONCE ? AT_ONCE : System.nanoTime() - origin + delayNanos;
            if (requested < deadline) {
                deadline = requested;
                urgent = requested == AT_ONCE;
                wakeWriterBy(requested);
            }
        }
    }

    /** Signals the writer, unless it wakes in time by itself, or has to wait for the batch in flight anyway. */
    @GuardedBy("lock")
    private void wakeWriterBy(long time) {
        if (time < alarm && !inFlight) {
            alarm = time;
            workAvailable.signal();
        }
    }

    // ---- commits by a claimant

    /** Returns the batch that this thread has just claimed, if any. The thread must commit that batch. */
    @Nullable
    Batch fetchClaimed() {
        if (claimant != Thread.currentThread()) {
            return null;
        }
        Batch batch = unfetched;
        unfetched = null;
        return batch;
    }

    /** Ends the successful commit of a claimed batch. */
    void finishClaimed() {
        spinThenLock();
        try {
            claimant = null;
            inFlight = false;
            wakeWriterBy(closed ? AT_ONCE : deadline);
        } finally {
            lock.unlock();
        }
    }

    /** Leaves a claimed batch in flight, for the writer to {@link #take}. */
    void abandonClaimed(Throwable cause) {
        while (!lock.tryLock()) {
            // Parking could fail for the same cause: the heap is exhausted, or this thread must not block.
        }
        try {
            if (claimant == Thread.currentThread()) {
                claimant = null;
                claimFailure = cause;
                // Unlike wakeWriterBy, this wakes the writer although the batch stays in flight.
                alarm = AT_ONCE;
                workAvailable.signal();
            }
        } finally {
            lock.unlock();
        }
    }

    /** Returns why a caller has abandoned the batch that the writer has taken; null for any other batch. */
    @Nullable
    Throwable claimFailure() {
        return claimFailure;
    }

    // ---- the writer

    /**
     * Waits for the next batch, and recycles the previous one. Returns null after the last batch. Only the writer calls
     * this.
     */
    @Nullable
    Batch take() {
        long began = System.nanoTime();
        poll(began);
        lock.lock();
        try {
            while (inFlight || (!isDue() && !closed)) {
                if (claimFailure != null) { // A claimant has left the batch in flight to the writer.
                    return inFlightOrSpare;
                }
                park();
            }
            idleNanos = System.nanoTime() - began;
            if (filling.next() == firstUntaken) { // No record is left to write.
                return null;
            }
            swap();
            return inFlightOrSpare;
        } finally {
            lock.unlock();
        }
    }

    /** Puts the batch that is being filled in flight, and begins the next one. */
    @GuardedBy("lock")
    private void swap() {
        Batch taken = filling;
        filling = inFlightOrSpare;
        inFlightOrSpare = taken;
        filling.begin(taken.next());
        firstUntaken = taken.next();
        deadline = NEVER;
        urgent = false;
        shortestDelay = NEVER;
        awaitedInFlight = awaitedFilling;
        awaitedFilling = 0;
        inFlight = true;
        roomAvailable.signalAll();
    }

    /** Spins briefly, and up to {@link #maxPollNanos} if the last batch arrived within that time. */
    private void poll(long began) {
        for (int i = 0; i < SPINS && !urgent; i++) {
            Thread.onSpinWait();
        }
        while (SPINS > 0 && !urgent && idleNanos < maxPollNanos && System.nanoTime() - began < maxPollNanos) {
            Thread.onSpinWait();
        }
    }

    @GuardedBy("lock")
    private boolean isDue() {
        return deadline == AT_ONCE || (deadline != NEVER && System.nanoTime() - origin >= deadline);
    }

    /** Waits for a signal or the alarm. An alarm that has passed is first set to the current deadline. */
    @GuardedBy("lock")
    private void park() {
        long now = System.nanoTime() - origin;
        if (alarm <= now) {
            alarm = inFlight ? NEVER : deadline; // The claimant of a batch in flight wakes the writer if necessary.
        }
        if (alarm == NEVER) {
            workAvailable.awaitUninterruptibly();
            return;
        }
        try {
            workAvailable.await(alarm - now, TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            throw new AssertionError("the writer's thread cannot be interrupted", e);
        }
    }

    /**
     * Updates the number of threads that the next batch waits for: the threads that wait for the taken batch, which are
     * expected to append again, plus those that have arrived meanwhile. Called before the taken batch is acknowledged.
     *
     * @param nanos the duration of the fsync
     */
    void noteFsync(long nanos) {
        maxPollNanos = Math.min(nanos, WAIT_LIMIT_NANOS);
        lock.lock();
        try {
            maxWaitNanos = Math.min(nanos / 2, WAIT_LIMIT_NANOS);
            expected = Math.max(1, awaitedInFlight + awaitedFilling);
        } finally {
            lock.unlock();
        }
    }

    /** Ends the commit of a batch that the writer has taken, without the lock, for which the woken callers contend. */
    void finishTaken() {
        claimFailure = null;
        inFlight = false;
    }

    // ---- closing

    /** Rejects further records. The queued ones are written, followed by the clean-shutdown marker. */
    void close() {
        end(/* isClean= */ true);
    }

    /** Rejects further records, and wakes the threads that wait for space. */
    void fail() {
        end(/* isClean= */ false);
    }

    private void end(boolean isClean) {
        while (!lock.tryLock()) {
            Thread.yield(); // Parking needs heap, and a lack of heap may have failed the log.
        }
        try {
            if (isClean && !closed && needsShutdownMarker) {
                filling.add(Frame.CLOSED, buffer -> {});
            }
            closed = true;
            workAvailable.signalAll();
            roomAvailable.signalAll();
        } finally {
            lock.unlock();
        }
    }
}
