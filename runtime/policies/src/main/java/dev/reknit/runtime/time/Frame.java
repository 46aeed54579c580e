package dev.reknit.runtime.time;

import java.lang.ref.WeakReference;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * A slot of a {@link FrameTable} for one call of one thread. Its value is its state, selected by the lowest two bits:
 *
 * <ul>
 *   <li>{@link #IDLE}: no call; the other bits are the version of the ownership, which is never reused;
 *   <li>{@link #WATCHED}: a call that is interrupted at its deadline, which the other bits hold;
 *   <li>{@link #BOUND}: a call with a deadline, but without an interrupt;
 *   <li>{@link #BUSY}: {@link #TAKEN_OVER}, {@link #FIRING} or {@link #FIRED}.
 * </ul>
 *
 * <p>A frame keeps its owner between calls, so a call writes one word on entry and one on exit. A thread that reads an
 * idle state, finds itself the owner, and replaces that state by compare-and-set still owns the frame, because every
 * change of owner creates a new version. The owner is held weakly.
 */
class Frame extends AtomicLong {
    /** The mask of the two bits that select the kind of state. */
    static final int STATUS = 3;

    static final int IDLE = 0;
    static final int WATCHED = 1;
    static final int BOUND = 2;
    static final int BUSY = 3;

    /** The state while another thread is taking ownership of the frame. */
    static final long TAKEN_OVER = BUSY;

    /** The time is up and the thread is being interrupted. */
    static final long FIRING = 1 << 2 | BUSY;

    /** The thread has been interrupted. */
    static final long FIRED = 2 << 2 | BUSY;

    private static final long serialVersionUID = 1;
    private static final WeakReference<@Nullable Thread> NOBODY = new WeakReference<>(null);

    /**
     * The number of calls that have timed out and have not ended yet. While it is 0, a watch need not search the frames
     * to learn whether a thread is overdue.
     */
    static final AtomicInteger OVERDUE = new AtomicInteger();

    private transient WeakReference<@Nullable Thread> owner = NOBODY;

    /**
     * The idle state that is restored when a call of the current owner ends. Only the owner thread reads this field.
     */
    private long idle;

    /** When the call began; only the owner reads it. */
    private long begun;

    /**
     * Whether this frame has set the thread's interrupt flag. Written while the frame is in the {@code FIRING} state.
     */
    private boolean interrupted;

    static long deadline(long state) {
        return state >>> 2;
    }

    static boolean isIdle(long state) {
        return (state & STATUS) == IDLE;
    }

    private static boolean isRunning(long state) {
        long status = state & STATUS;
        return status == WATCHED || status == BOUND;
    }

    static boolean isWatched(long state) {
        return (state & STATUS) == WATCHED;
    }

    /**
     * Begins a call in this frame. Returns false if the frame belongs to another thread, or is in use.
     *
     * @param running the state during the call: its deadline, with {@link #WATCHED} or {@link #BOUND}
     */
    final boolean begin(Thread me, long running) {
        long state = get();
        return isIdle(state) && owner.refersTo(me) && compareAndSet(state, running);
    }

    final void recordStart(long nanos) {
        begun = nanos;
    }

    /** Ends the owner's call in this frame if it began after the call in {@code outer}. */
    final void endIfWithin(Frame outer) {
        if (begun <= outer.begun) {
            return;
        }
        boolean endedInTime = end();
        if (!endedInTime && hasFired()) {
            boolean _ = endFired();
        }
    }

    /** Ends the owner's call. Returns false if the call has already timed out. */
    final boolean end() {
        long state = get();
        return isRunning(state) && compareAndSet(state, idle);
    }

    /** Begins a call and makes its thread the owner; false if the frame is in use. */
    final boolean takeOver(Thread me, long running) {
        long state = get();
        if (!isIdle(state) || !compareAndSet(state, TAKEN_OVER)) {
            return false;
        }
        owner = new WeakReference<>(me);
        idle = state + STATUS + 1; // Increments the version, which is in the bits above the status.
        set(running);
        return true;
    }

    final boolean isOwnedBy(Thread thread) {
        return owner.refersTo(thread);
    }

    /** Returns whether the owner has terminated, or there is none. */
    final boolean isOrphaned() {
        Thread thread = owner.get();
        return thread == null || !thread.isAlive();
    }

    /** Interrupts the owner, if the frame is still in the given state. */
    final void fire(long seen) {
        if (!compareAndSet(seen, FIRING)) {
            return;
        }
        OVERDUE.incrementAndGet();
        try {
            Thread thread = owner.get();
            interrupted = thread != null && !thread.isInterrupted();
            if (thread != null && interrupted) {
                thread.interrupt();
            }
        } catch (Throwable ofTheThread) {
            // A subclass of Thread may throw from interrupt(). The exception is ignored, because the call has timed out
            // regardless.
        } finally {
            set(FIRED);
        }
    }

    /** Returns whether the owner's call has timed out, waiting until its interrupt has been delivered. */
    final boolean hasFired() {
        long state = get();
        while (state == FIRING) {
            Thread.yield();
            state = get();
        }
        return state == FIRED;
    }

    /** Ends a call that has timed out, and returns whether the thread's interrupt flag must be cleared. */
    final boolean endFired() {
        boolean mine = interrupted;
        OVERDUE.decrementAndGet();
        set(idle);
        return mine;
    }

    /** Makes this timed-out frame responsible for the interrupt flag that another frame had set. */
    final void inherit() {
        interrupted = true;
    }

    final boolean holdsCallOf(Thread thread) {
        long state = get();
        return !isIdle(state) && state != TAKEN_OVER && owner.refersTo(thread);
    }

    /** Prevents false sharing between the frames of different threads. */
    static final class Padded extends Frame {
        private static final long serialVersionUID = 1;

        private long p0;
        private long p1;
        private long p2;
        private long p3;
        private long p4;
        private long p5;
        private long p6;
        private long p7;
        private long p8;
        private long p9;
        private long p10;
        private long p11;
    }
}
