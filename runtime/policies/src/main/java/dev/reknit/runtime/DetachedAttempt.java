package dev.reknit.runtime;

import dev.reknit.runtime.internal.AdmissionStack;
import dev.reknit.runtime.time.Simulation;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * An attempt that runs on a worker thread with its caller's {@link CapturedContext}, and completes when it finishes.
 *
 * @apiNote SPI, for authors of extensions.
 */
public final class DetachedAttempt extends CompletableFuture<@Nullable Object> implements Runnable {
    // An attempt passes these steps. This object's monitor guards thread, stopped, claimed and counted.
    // 1. A start method has the environment count it as unfinished, and passes it to a thread.
    // 2. Either that thread or withdraw() claims it. A withdrawn attempt fails without running.
    // 3. The thread runs the body, unless interrupt() or forget() has stopped the attempt before.
    // 4. It is no longer counted, and then completes.

    private final Environment environment;
    private final CapturedContext carried;
    private final CapturedContext.Task body;
    private final Thread origin = AdmissionStack.origin();

    /** The thread that is running this attempt; null before it starts and after it ends. */
    private @Nullable Thread thread;

    /** Whether this attempt was abandoned. */
    private boolean stopped;

    /** Set by the thread that runs this attempt or by {@link #withdraw}, whichever comes first. */
    private boolean claimed;

    /** Whether the environment counts this attempt as unfinished. */
    private boolean counted;

    /** The attempt as a simulated clock tracks it; null in real time. */
    private volatile @Nullable Runnable simulated;

    /** Creates an attempt without starting it. */
    public DetachedAttempt(CapturedContext carried, CapturedContext.Task body) {
        this.environment = carried.environment();
        this.carried = carried;
        this.body = body;
    }

    /** Starts the attempt as soon as a thread is available. The caller must limit how many it starts. */
    public void start() {
        count();
        DetachedThreads.execute(this, carried.isOfVirtualThread());
    }

    /**
     * Starts the attempt on an executor.
     *
     * @param executor null for Reknit's own threads
     * @throws RejectedExecutionException if the executor rejects it, or would run it on the current thread. The attempt
     *     is then withdrawn
     */
    public void start(@Nullable Executor executor) {
        count();
        Thread starter = Thread.currentThread();
        AtomicBoolean handedOver = new AtomicBoolean();
        try {
            Executor target =
                    executor != null ? executor : task -> DetachedThreads.executeNow(task, carried.isOfVirtualThread());
            target.execute(() -> {
                if (Thread.currentThread() == starter && !handedOver.get()) {
                    throw new RejectedExecutionException("the executor would run it on the caller's thread");
                }
                run();
            });
            handedOver.set(true);
        } catch (RuntimeException | Error rejected) {
            // An executor may throw after it has accepted the task. If the task has already begun, the executor's
            // exception is ignored and the task's outcome is used.
            if (withdraw()) {
                throw rejected;
            }
        }
    }

    /** Starts the attempt if a thread is available now; otherwise fails it. */
    public void startNow() {
        count();
        try {
            DetachedThreads.executeNow(this, carried.isOfVirtualThread());
        } catch (RejectedExecutionException noThread) {
            uncount();
            completeExceptionally(noThread);
        }
    }

    /**
     * Runs the attempt on the current thread, which must belong to a scheduler.
     *
     * @hidden Internal; not part of the API.
     */
    public void runHere() {
        count();
        run();
    }

    /**
     * Fails the attempt unless a thread has begun to run it.
     *
     * @return whether this call failed the attempt, so that it will never run
     */
    public boolean withdraw() {
        if (!claim()) {
            return false;
        }
        neverRan();
        return true;
    }

    /** Interrupts the attempt, or prevents it from starting. Has no effect once it has finished. */
    public synchronized void interrupt() {
        stopped = true;
        if (thread != null) {
            thread.interrupt();
        }
    }

    /** Prevents the attempt from starting, but leaves a running one alone. */
    public synchronized void forget() {
        stopped = true;
    }

    @Override
    public void run() {
        if (!claim()) {
            return;
        }
        Runnable tracked = simulated;
        if (tracked == null) {
            runClaimed();
        } else {
            tracked.run();
        }
    }

    private void runClaimed() {
        synchronized (this) {
            if (stopped) {
                neverRan();
                return;
            }
            thread = Thread.currentThread();
        }
        Object value = null;
        Throwable failure = null;
        try {
            value = carried.run(() -> {
                AdmissionStack.detach(origin);
                return body.run();
            });
        } catch (Throwable thrown) {
            failure = thrown;
        }
        AdmissionStack.endDetached();
        synchronized (this) {
            // Clear the thread, because a later interrupt would hit this thread's next task.
            thread = null;
            boolean _ = Thread.interrupted();
        }
        // Decrement before completing, so that a waiting thread never sees a finished attempt that is still counted.
        uncount();
        if (failure == null) {
            complete(value);
        } else {
            completeExceptionally(failure);
        }
    }

    private void neverRan() {
        uncount();
        completeExceptionally(new InterruptedException("abandoned before it began"));
    }

    private synchronized boolean claim() {
        boolean first = !claimed;
        claimed = true;
        return first;
    }

    private synchronized void count() {
        if (!claimed && !counted) {
            counted = true;
            environment.ownThreadAttempts().incrementAndGet();
            Simulation simulation = environment.clock().simulation().orElse(null);
            simulated = simulation == null ? null : simulation.onWorker(this::runClaimed, this);
        }
    }

    private synchronized void uncount() {
        if (counted) {
            counted = false;
            environment.ownThreadAttempts().decrementAndGet();
        }
    }
}
