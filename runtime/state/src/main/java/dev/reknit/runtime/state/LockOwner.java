package dev.reknit.runtime.state;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.lang.management.ThreadMXBean;
import org.jspecify.annotations.Nullable;

/**
 * What the JVM reports about a thread that holds a lock, and may itself be waiting for a monitor or a
 * {@code java.util.concurrent} lock. The JVM reports nothing about virtual threads.
 *
 * @param waitsFor the id of the thread that it waits for; {@link #NOBODY} if none is known
 * @param lock the name of the lock that it waits for, such as {@code java.lang.Object@1b2c3d}; null if it is not known
 *     to wait
 * @param text a description of the thread and its wait, for messages
 * @hidden Internal; not part of the API.
 */
public record LockOwner(long waitsFor, @Nullable String lock, String text) {
    public static final long NOBODY = -1;

    private static final LockOwner UNKNOWN = new LockOwner(NOBODY, null, "");

    /** Inspects the current state of the thread with this id. */
    public static LockOwner of(long threadId) {
        try {
            ThreadInfo info = Bean.THREADS.getThreadInfo(threadId);
            if (info != null && info.getLockName() != null && info.getThreadState() != Thread.State.BLOCKED) {
                // The stack trace is requested only in this case, because taking it stops all threads of the JVM.
                info = Bean.THREADS.getThreadInfo(threadId, 1);
            }
            return info == null || info.getLockName() == null ? UNKNOWN : of(info);
        } catch (LinkageError | SecurityException withoutManagement) {
            return UNKNOWN;
        }
    }

    private static LockOwner of(ThreadInfo info) {
        boolean endsByTimeout = info.getThreadState() == Thread.State.TIMED_WAITING && !isInWait(info);
        return new LockOwner(
                endsByTimeout ? NOBODY : info.getLockOwnerId(),
                info.getLockName(),
                "thread " + info.getThreadName() + ", which " + (isInWait(info) ? "is in wait() on " : "waits for ")
                        + info.getLockName());
    }

    /** Returns whether the thread is in {@link Object#wait()}. It must reacquire the monitor even after a timeout. */
    private static boolean isInWait(ThreadInfo info) {
        StackTraceElement[] trace = info.getStackTrace();
        return info.getThreadState() != Thread.State.BLOCKED
                && trace.length > 0
                && trace[0].getClassName().equals("java.lang.Object");
    }

    /**
     * Returns whether the thread waits for the monitor of an object, either to enter it or in {@link Object#wait()}.
     */
    boolean waitsForMonitorOf(Object object) {
        return (object.getClass().getName() + '@' + Integer.toHexString(System.identityHashCode(object))).equals(lock);
    }

    /** Holds the thread bean, so that the bean is loaded only when a call first has to wait for a while. */
    private static final class Bean {
        static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();
    }
}
