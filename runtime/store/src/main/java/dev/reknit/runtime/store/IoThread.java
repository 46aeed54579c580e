package dev.reknit.runtime.store;

import java.io.IOException;
import java.security.AccessController;
import java.security.PrivilegedAction;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A thread that touches files and cannot be interrupted: a {@link java.nio.channels.FileChannel} is closed, for everybody, when
 * a thread is interrupted in it. Threads of the application have their file operations done by one of these, which takes a change of threads for each;
 * on a thread of this kind they are done at once.
 *
 * @hidden Internal; not part of the API.
 */
public final class IoThread extends Thread {
    private static final long IDLE_SECONDS = 5;

    private static final ThreadPoolExecutor SPARE = new ThreadPoolExecutor(
            0,
            Integer.MAX_VALUE,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new SynchronousQueue<>(),
            task -> create("reknit-store-io", task));

    private final Object idleness = new Object();

    /** Whether it waits for work in a pool, which wakes it by an interrupt when it is to end; guarded by {@link #idleness}. */
    private boolean isIdle;

    /** What is to be done to a file. */
    @FunctionalInterface
    public interface Task<T> {
        /** Does it. */
        T run() throws IOException;
    }

    /** The same without a result. */
    @FunctionalInterface
    interface Action {
        void run() throws IOException;
    }

    private IoThread(String name, Runnable task) {
        super(null, task, name, 0, false);
        setDaemon(true);
        setContextClassLoader(null);
    }

    /** A thread of this kind, not started; it keeps nothing of its maker, as {@link dev.reknit.runtime.time.Daemons} says. */
    @SuppressWarnings("removal")
    public static Thread create(String name, Runnable task) {
        return AccessController.doPrivileged((PrivilegedAction<Thread>) () -> new IoThread(name, task));
    }

    /**
     * Runs tasks on up to so many threads of this kind, in the order in which they come. Its threads end when they were idle for some seconds, or when it is
     * shut down; in any other pool they would not hear of that.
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
        }

        @Override
        protected void beforeExecute(Thread thread, Runnable task) {
            ((IoThread) thread).idle(false);
            boolean unused = Thread.interrupted();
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

    /** Runs tasks on threads of this kind, each at once. */
    public static Executor executor() {
        return SPARE;
    }

    /** Does something on a thread of this kind and waits for it, through interrupts, which are kept for the caller. */
    public static <T> T call(Task<T> task) throws IOException {
        if (Thread.currentThread() instanceof IoThread) {
            return task.run();
        }
        return await(begin(task));
    }

    /** Has something done on a thread of this kind. */
    public static <T> FutureTask<T> begin(Task<T> task) {
        FutureTask<T> future = new FutureTask<>(task::run);
        SPARE.execute(future);
        return future;
    }

    /** As {@link #call}, without a result. */
    static void run(Action action) throws IOException {
        call(() -> {
            action.run();
            return true;
        });
    }

    /** Waits for what was begun, through interrupts, which are kept for the caller. */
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

    /** The very object that was thrown, as what it is. */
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
