package dev.reknit.runtime.state;

import dev.reknit.runtime.internal.Unloading;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import org.jspecify.annotations.Nullable;

/**
 * Takes and releases a monitor or lock on another thread, for {@link RollbackLocks}. The JVM cannot try a monitor, so even a free
 * one needs a probe. An idle thread therefore serves the next probe, except in a web application, which it would outlive.
 */
final class LockProbe implements Runnable {
    private static final long IDLE_SECONDS = Unloading.IS_POSSIBLE ? 0 : 1;
    private static final Executor THREADS = new ThreadPoolExecutor(
            0, Integer.MAX_VALUE, IDLE_SECONDS, TimeUnit.SECONDS, new SynchronousQueue<>(), LockProbe::newThread);

    private final Object lock;
    private final CountDownLatch passed = new CountDownLatch(1);
    private volatile @Nullable Thread thread;
    private boolean isStarted;

    LockProbe(Object lock) {
        this.lock = lock;
    }

    private static Thread newThread(Runnable task) {
        Thread thread = new Thread(null, task, "reknit-lock-probe", 0, /* inheritThreadLocals= */ false);
        thread.setDaemon(true);
        thread.setContextClassLoader(null);
        return thread;
    }

    /** Does nothing if the probe has been started. */
    void start() {
        if (!isStarted) {
            isStarted = true;
            THREADS.execute(this);
        }
    }

    @Override
    public void run() {
        thread = Thread.currentThread();
        if (lock instanceof Lock explicit) {
            explicit.lock();
            explicit.unlock();
        } else {
            synchronized (lock) {
                Thread.onSpinWait();
            }
        }
        thread = null;
        passed.countDown();
    }

    /** Returns the thread that waits for the lock; null before and after that. */
    @Nullable
    Thread thread() {
        return thread;
    }

    boolean awaitPassage(long millis) throws InterruptedException {
        return passed.await(millis, TimeUnit.MILLISECONDS);
    }
}
