package dev.reknit.runtime;

import dev.reknit.RefusedCallException;
import dev.reknit.runtime.event.Event.ThreadsExhausted;
import dev.reknit.runtime.time.WorkerPool;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import org.jspecify.annotations.Nullable;

/**
 * The threads for attempts that may be abandoned. Their number has no global limit, because one hung dependency could
 * exhaust that limit. Instead, each user of these threads limits its own share.
 */
final class DetachedThreads {
    private static final String NAME = "reknit-attempt-";
    private static final String VIRTUAL = "reknit/threads/virtual";
    private static final boolean IS_VIRTUAL = Boolean.getBoolean(VIRTUAL);
    private static final @Nullable ThreadFactory VIRTUAL_THREADS = IS_VIRTUAL ? virtualThreads() : null;

    static final WorkerPool POOL = new WorkerPool(
            NAME,
            Integer.MAX_VALUE,
            Integer.MAX_VALUE,
            threads -> Environment.system().publish(new ThreadsExhausted(threads)));

    private DetachedThreads() {}

    /** Runs a task at once, on a virtual thread if that is configured. */
    static void execute(Runnable task) {
        if (VIRTUAL_THREADS != null) {
            VIRTUAL_THREADS.newThread(task).start();
        } else if (IS_VIRTUAL) {
            throw new RefusedCallException(VIRTUAL + " = true needs Java 21, and this is Java "
                    + Runtime.version().feature() + "; remove the system property");
        } else if (!POOL.offer(task)) {
            throw new RejectedExecutionException("the operating system has no thread left");
        }
    }

    private static @Nullable ThreadFactory virtualThreads() {
        try {
            Class<?> type = Class.forName("java.lang.Thread$Builder");
            Object builder = Thread.class.getMethod("ofVirtual").invoke(null);
            builder = type.getMethod("name", String.class, long.class).invoke(builder, NAME, 1);
            builder = type.getMethod("inheritInheritableThreadLocals", boolean.class)
                    .invoke(builder, false);
            return (ThreadFactory) type.getMethod("factory").invoke(builder);
        } catch (ReflectiveOperationException olderJava) {
            return null;
        }
    }
}
