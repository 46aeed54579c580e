package dev.reknit.runtime.time;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * The watch for the system clock. A call allocates nothing; it costs a reading of the clock, and one atomic write each
 * on entry and exit. A daemon thread scans the frames at the earliest deadline that it knows, and then sleeps until the
 * next. While no call is watched, it parks, or ends if the scheduler is {@linkplain SystemTime#pause paused}.
 *
 * <p>A call wakes the thread only if its deadline precedes the planned wake-up. Most calls end long before their
 * deadline, so the thread sleeps through thousands of them, and wakes about once per shortest timeout at most.
 *
 * <p>No wake-up is lost. A call writes its deadline and then reads the wake-up time; the thread writes the wake-up time
 * and then reads the deadlines again. All four accesses are volatile, so at least one side sees the other (Dekker's
 * argument). No interrupt is early or hits later code: the thread replaces exactly the state whose deadline it
 * compared, and a call that finds its state replaced waits until the interrupt has been delivered.
 *
 * <p>A {@link Frame} is the slot of one watched call. Its <i>state</i> is a long, with the deadline above a status of
 * two bits. A <i>ticket</i> is the index of a frame plus 1. A frame has <i>fired</i> if the thread has found it due.
 */
final class TimeoutWatchdog implements Watch, Runnable {
    /** The origin from which deadlines are measured, so that they fit into 62 bits. */
    private static final long ORIGIN = System.nanoTime();

    /** The wake-up time while the thread is scanning the frames. */
    static final long AWAKE = Long.MIN_VALUE;

    private static final VarHandle WAKE_UP;

    static {
        try {
            WAKE_UP = MethodHandles.lookup().findVarHandle(TimeoutWatchdog.class, "wakeUp", long.class);
        } catch (ReflectiveOperationException impossible) {
            throw new ExceptionInInitializerError(impossible);
        }
    }

    static final TimeoutWatchdog INSTANCE = new TimeoutWatchdog(null);

    private final FrameTable table = new FrameTable();

    /** The planned wake-up time of the thread. */
    private volatile long wakeUp = NEVER;

    /** Null until a call is watched, and after the thread has ended. */
    @GuardedBy("this")
    private @Nullable Thread thread;

    /**
     * Creates a watch.
     *
     * @param thread the thread that scans the frames; null to start one on first use
     */
    TimeoutWatchdog(@Nullable Thread thread) {
        this.thread = thread;
    }

    /** Returns the planned wake-up time; {@link #AWAKE} if the thread has been woken. */
    long wakeUp() {
        return wakeUp;
    }

    @Override
    public long enter(long nanos, boolean interrupts) {
        long now = now();
        long deadline = now + Math.min(nanos, LONGEST);
        long running = deadline << 2 | (interrupts ? Frame.WATCHED : Frame.BOUND);
        Frame[] frames = table.frames();
        Thread me = Thread.currentThread();
        int at = FrameTable.home(me, frames.length);
        if (!frames[at].begin(me, running)) {
            at = table.begin(me, running);
            frames = table.frames();
        }
        frames[at].recordStart(now);
        if (deadline < wakeUp && interrupts) {
            wake(deadline);
        }
        return at + 1;
    }

    @Override
    public boolean leave(long ticket) {
        return frame(ticket).end();
    }

    @Override
    public void leaveLate(long ticket) {
        Frame frame = frame(ticket);
        if (!frame.hasFired()) {
            throw new IllegalStateException("left twice, or before its time was up");
        }
        if (frame.endFired()) {
            boolean _ = Thread.interrupted();
            restoreOuter();
        }
    }

    @Override
    public void forgetWithin(long ticket) {
        Frame outer = frame(ticket);
        for (Frame each : table.of(Thread.currentThread())) {
            each.endIfWithin(outer);
        }
    }

    private Frame frame(long ticket) {
        return table.frames()[(int) ticket - 1];
    }

    /**
     * Restores the interrupt of an enclosing call that has also timed out, because clearing the inner call's interrupt
     * has cleared it too.
     */
    private void restoreOuter() {
        for (Frame each : table.of(Thread.currentThread())) {
            if (each.hasFired()) {
                each.inherit();
                Thread.currentThread().interrupt();
            }
        }
    }

    @Override
    public long leftNanos(long ticket) {
        return left(frame(ticket).get());
    }

    @Override
    public long endNanos(long ticket) {
        long state = frame(ticket).get();
        return ORIGIN + ((state & Frame.STATUS) == Frame.BUSY ? now() : Frame.deadline(state));
    }

    @Override
    public long nearestNanos() {
        long nearest = NEVER;
        List<Frame> frames = table.of(Thread.currentThread());
        for (int i = 0; i < frames.size(); i++) {
            nearest = Math.min(nearest, left(frames.get(i).get()));
        }
        return nearest;
    }

    /** Returns the nanoseconds until the deadline in a frame's state. */
    private static long left(long state) {
        return (state & Frame.STATUS) == Frame.BUSY ? 0 : Math.max(0, Frame.deadline(state) - now());
    }

    /** Wakes the thread. Among concurrent callers, only one unparks it. */
    private void wake(long deadline) {
        long seen = wakeUp;
        if (deadline < seen && WAKE_UP.compareAndSet(this, seen, AWAKE)) {
            unparkOrStart();
        }
    }

    /** Makes the thread, if there is one, notice a pause. */
    synchronized void unpark() {
        if (thread != null) {
            LockSupport.unpark(thread);
        }
    }

    private synchronized void unparkOrStart() {
        if (thread != null) {
            LockSupport.unpark(thread);
            return;
        }
        try {
            thread = Daemons.create("reknit-timeout", Daemons.supervised(this));
            thread.start();
        } catch (Throwable noThreadLeft) {
            // The thread could not be started, so this call is not watched. The next call tries again.
            thread = null;
            wakeUp = NEVER;
        }
    }

    @Override
    public void run() {
        while (true) {
            long next = interruptDue();
            if (next == NEVER && SystemTime.isPaused() && tryEndThread()) {
                return;
            }
            if (next != AWAKE) {
                park(next);
            }
        }
    }

    /** Returns whether the thread may end. A concurrent call has either changed the wake-up time, or starts another. */
    private synchronized boolean tryEndThread() {
        if (wakeUp == NEVER) {
            thread = null;
        }
        return thread == null;
    }

    /**
     * Interrupts the calls that are due.
     *
     * @return the next deadline; {@link #AWAKE} if an earlier one has appeared meanwhile, so that another scan is
     *     needed
     */
    long interruptDue() {
        wakeUp = AWAKE;
        long next = fireDueFrames();
        wakeUp = next;
        return earliest() < next ? AWAKE : next;
    }

    private void park(long until) {
        long due = until == NEVER ? NEVER : until - now();
        // During a pause, the thread must end soon after the last call, which does not wake it.
        long wait = SystemTime.isPaused() ? SystemTime.idleWait(due) : due;
        if (wait == NEVER) {
            LockSupport.park(this);
        } else {
            LockSupport.parkNanos(this, wait);
        }
        // Clears a stray interrupt, which would keep the thread from parking.
        boolean _ = Thread.interrupted();
    }

    /** Interrupts the calls that are due, and returns the earliest remaining deadline. */
    private long fireDueFrames() {
        long now = now();
        long next = NEVER;
        for (Frame each : table.frames()) {
            long state = each.get();
            if (Frame.isWatched(state)) {
                if (Frame.deadline(state) <= now) {
                    each.fire(state);
                } else {
                    next = Math.min(next, Frame.deadline(state));
                }
            }
        }
        return next;
    }

    private long earliest() {
        long earliest = NEVER;
        for (Frame each : table.frames()) {
            long state = each.get();
            if (Frame.isWatched(state)) {
                earliest = Math.min(earliest, Frame.deadline(state));
            }
        }
        return earliest;
    }

    private static long now() {
        return System.nanoTime() - ORIGIN;
    }
}
