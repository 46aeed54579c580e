package dev.reknit.runtime;

import dev.reknit.runtime.event.Event.ThreadsExhausted;
import dev.reknit.runtime.time.WorkerPool;
import java.util.concurrent.RejectedExecutionException;

/**
 * The threads for attempts that may be abandoned. Their number has no global limit, because one hung dependency could
 * exhaust that limit. Instead, each user of these threads limits its own share.
 *
 * <p>An attempt gets the kind of thread that its caller has. So virtual callers take no platform threads, and the
 * attempt of a platform caller, which may compute without end, holds no carrier.
 */
final class DetachedThreads {
    private static final String NAME = "reknit-attempt-";

    private static final WorkerPool POOL = new WorkerPool(
            NAME,
            Integer.MAX_VALUE,
            Integer.MAX_VALUE,
            threads -> Environment.system().publish(new ThreadsExhausted(threads)));

    private DetachedThreads() {}

    /** Runs a task as soon as a thread is available. */
    static void execute(Runnable task, boolean onVirtualThread) {
        if (onVirtualThread) {
            startVirtual(task);
        } else {
            boolean _ = POOL.execute(task);
        }
    }

    /**
     * Runs a task at once.
     *
     * @throws RejectedExecutionException if no thread is available
     */
    static void executeNow(Runnable task, boolean onVirtualThread) {
        if (onVirtualThread) {
            startVirtual(task);
        } else if (!POOL.offer(task)) {
            throw new RejectedExecutionException("the operating system has no thread left");
        }
    }

    private static void startVirtual(Runnable task) {
        Thread.ofVirtual()
                .name(NAME + "virtual")
                .inheritInheritableThreadLocals(false)
                .start(task);
    }
}
