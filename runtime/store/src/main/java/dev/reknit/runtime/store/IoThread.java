package dev.reknit.runtime.store;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.reknit.runtime.time.Daemons;
import java.io.IOException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * An uninterruptible thread for file operations. An interrupt during an operation on a
 * {@link java.nio.channels.FileChannel} closes the channel for all threads. Application threads therefore hand each
 * file operation to one of these threads, at the cost of a context switch. On an {@code IoThread}, the operation runs
 * directly.
 *
 * @hidden Internal; not part of the API.
 */
public final class IoThread extends Thread {
    private static final long IDLE_SECONDS = 5;

    private static final ThreadPoolExecutor ON_DEMAND = new ThreadPoolExecutor(
            0,
            Integer.MAX_VALUE,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new SynchronousQueue<>(),
            task -> create("reknit-store-io", task));

    private final Object idleness = new Object();

    /** Whether the thread waits for work in a pool, which interrupts it to make it exit. */
    @GuardedBy("idleness")
    private boolean isIdle;

    /** A file operation. */
    @FunctionalInterface
    public interface Task<T> {
        /** Performs the operation. */
        T run() throws IOException;
    }

    /** A file operation without a result. */
    @FunctionalInterface
    interface Action {
        void run() throws IOException;
    }

    private IoThread(String name, Runnable task) {
        super(null, task, name, 0, false); // The default group and stack size; inherits no thread-locals.
        setDaemon(true);
        setContextClassLoader(null);
    }

    /** Creates an unstarted thread. It retains nothing of its creator. */
    public static Thread create(String name, Runnable task) {
        return new IoThread(name, task);
    }

    /**
     * Creates a FIFO pool of at most the given number of these threads. They exit after a few idle seconds, or on
     * shutdown. In any other pool they would ignore the interrupt that signals a shutdown.
     */
    public static ThreadPoolExecutor pool(String name, int threads) {
        return new Pool(name, threads);
    }

    private static final class Pool extends ThreadPoolExecutor {
        Pool(String name, int threads) {
            super(threads, threads, IDLE_SECONDS, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), task -> {
                IoThread thread = (IoThread) create(name, task);
                thread.idle(true);
                return thread;
            });
            allowCoreThreadTimeOut(true);
            Daemons.replaceThreads(this);
        }

        @Override
        protected void beforeExecute(Thread thread, Runnable task) {
            ((IoThread) thread).idle(false);
            // Clears an interrupt that arrived while the thread was idle.
            boolean _ = Thread.interrupted();
        }

        @Override
        protected void afterExecute(Runnable task, @Nullable Throwable failure) {
            ((IoThread) Thread.currentThread()).idle(true);
        }
    }

    private void idle(boolean now) {
        synchronized (idleness) {
            isIdle = now;
        }
    }

    /** Returns an executor that starts each task immediately, on one of these threads. */
    public static Executor executor() {
        return ON_DEMAND;
    }

    /**
     * Runs a task on one of these threads, and waits for it uninterruptibly. The caller's interrupt status is
     * preserved.
     */
    public static <T> T call(Task<T> task) throws IOException {
        if (isCurrent()) {
            return task.run();
        }
        return await(begin(task));
    }

    static boolean isCurrent() {
        return Thread.currentThread() instanceof IoThread;
    }

    /** Starts a task on one of these threads. */
    public static <T> FutureTask<T> begin(Task<T> task) {
        FutureTask<T> future = new FutureTask<>(task::run);
        ON_DEMAND.execute(future);
        return future;
    }

    /** As {@link #call}, without a result. */
    static void run(Action action) throws IOException {
        call(() -> {
            action.run();
            return true;
        });
    }

    /** Waits uninterruptibly for a started task. The caller's interrupt status is preserved. */
    public static <T> T await(FutureTask<T> future) throws IOException {
        boolean interrupted = false;
        try {
            while (true) {
                try {
                    return future.get();
                } catch (InterruptedException e) {
                    interrupted = true;
                }
            }
        } catch (ExecutionException e) {
            throw thrown(e.getCause());
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Rethrows an unchecked failure unchanged, and returns any other as an {@link IOException}. */
    private static IOException thrown(@Nullable Throwable thrown) {
        if (thrown instanceof RuntimeException unchecked) {
            throw unchecked;
        }
        if (thrown instanceof Error error) {
            throw error;
        }
        return thrown instanceof IOException io ? io : new IOException(thrown);
    }

    /** Does nothing, unless the thread is between two tasks of a {@linkplain #pool pool}. */
    @Override
    public void interrupt() {
        synchronized (idleness) {
            if (isIdle) {
                super.interrupt();
            }
        }
    }
}
