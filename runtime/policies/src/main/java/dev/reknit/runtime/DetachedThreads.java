package dev.reknit.runtime;

import dev.reknit.runtime.event.Event.ThreadsExhausted;
import dev.reknit.runtime.time.WorkerPool;
import java.util.concurrent.RejectedExecutionException;

/**
 * The threads for attempts that may be abandoned. Their number has no global limit, because one hung dependency could
 * exhaust that limit. Instead, each user of these threads limits its own share.
 *
 * <p>An attempt gets the kind of thread that its caller has, so virtual callers that wait take no platform threads.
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
    static void execute(Runnable task, boolean isOfVirtualCaller) {
        if (isOfVirtualCaller && VirtualAttempts.ARE_POSSIBLE) {
            VirtualAttempts.start(NAME + "virtual", task);
        } else {
            boolean _ = POOL.execute(task);
        }
    }

    /**
     * Runs a task at once.
     *
     * @throws RejectedExecutionException if no thread is available
     */
    static void executeNow(Runnable task, boolean isOfVirtualCaller) {
        if (isOfVirtualCaller && VirtualAttempts.ARE_POSSIBLE) {
            VirtualAttempts.start(NAME + "virtual", task);
        } else if (!POOL.offer(task)) {
            throw new RejectedExecutionException("the operating system has no thread left");
        }
    }
}
