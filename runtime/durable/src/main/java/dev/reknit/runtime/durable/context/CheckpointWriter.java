package dev.reknit.runtime.durable.context;

import dev.reknit.RefusedCallException;
import dev.reknit.runtime.state.UndoLog;
import dev.reknit.runtime.state.Waiter;
import dev.reknit.runtime.store.IoThread;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** The one thread that writes the checkpoints of a store, so that calls neither wait for them nor interrupt them. It ends when it is idle. */
public final class CheckpointWriter {
    private static final long LOOK_MILLIS = 250;

    private final Executor executor;
    private volatile @Nullable Thread thread;
    private volatile @Nullable Writing writing;

    /** The checkpoint that the thread is at. Its end is not the future that a program gets, which that may cancel. */
    private record Writing(ObjectContext of, CompletableFuture<@Nullable Void> end) {}

    public CheckpointWriter(String store) {
        this(IoThread.pool("reknit-checkpoints " + store, 1));
    }

    /** Creates a writer on an executor that runs one task at a time. */
    public CheckpointWriter(Executor serial) {
        executor = serial;
    }

    /** Has a task done, after those before it. */
    public CompletableFuture<@Nullable Void> submit(Runnable task) {
        Submitted done = new Submitted(task);
        try {
            executor.execute(() -> {
                thread = Thread.currentThread();
                done.run();
                thread = null;
            });
        } catch (RejectedExecutionException closed) {
            done.run(); // It finds that the object's store is closed, and says so.
        }
        return done;
    }

    /** The same for a task that writes a checkpoint of an object, unless it finds that closed. */
    public CompletableFuture<@Nullable Void> submit(ObjectContext of, Runnable checkpoint) {
        return submit(() -> run(of, checkpoint));
    }

    /** Runs such a task within another one. */
    public void run(ObjectContext of, Runnable checkpoint) {
        Writing now = new Writing(of, new CompletableFuture<>());
        writing = now;
        try {
            checkpoint.run();
        } finally {
            writing = null;
            now.end().complete(null);
        }
    }

    /**
     * Returns when no checkpoint is written of an object that has given up its identity. That would delete files which the next object with it reads, or
     * builds on.
     *
     * @throws dev.reknit.CheckpointDeadlockException if the writer waits for this thread
     */
    public void awaitClosedObjects() {
        Writing now = writing;
        if (now != null && now.of().state() == ObjectState.CLOSED && !isThisThread()) {
            awaitEnd(now.end());
        }
    }

    /** Whether it is the one that asks, as in a listener. */
    public boolean isThisThread() {
        return thread == Thread.currentThread();
    }

    /**
     * Returns when a task that was submitted has ended, in whichever way; at once for another future. An interrupt is kept.
     *
     * @throws dev.reknit.CheckpointDeadlockException if the writer waits for this thread; the task is done when it does not any more
     */
    public static void await(CompletableFuture<?> future) {
        if (future instanceof Submitted submitted) {
            submitted.await();
        }
    }

    /**
     * Waits for a task, and throws its failure.
     *
     * @throws dev.reknit.CheckpointDeadlockException as {@link #await}
     */
    public static void join(CompletableFuture<@Nullable Void> future) {
        await(future);
        try {
            future.join();
        } catch (CompletionException thrown) {
            if (thrown.getCause() instanceof RuntimeException failure) {
                throw failure;
            }
            throw thrown;
        }
    }

    /** Throws within a call, whose end an operation that waits for the writer would wait for in turn. */
    public static void checkOutsideCalls() {
        if (UndoLog.current() != null) {
            throw new RefusedCallException(
                    "Cannot checkpoint, release, remove or delete an object within a checkpointed call,"
                            + " because these operations wait for the call to end. Do it after the call,"
                            + " or use Checkpoints.request, which does not wait");
        }
    }

    private void awaitEnd(CompletableFuture<?> task) {
        boolean interrupted = false;
        try (Waiter waiter = Waiter.begin(() -> task.isDone() ? null : thread, () -> "waits for a store")) {
            while (!task.isDone()) {
                try {
                    var unused = task.get(LOOK_MILLIS, TimeUnit.MILLISECONDS);
                } catch (TimeoutException late) {
                    waiter.check("call Checkpoints after you have released that lock, or use Checkpoints.request");
                } catch (InterruptedException e) {
                    interrupted = true;
                } catch (ExecutionException | CancellationException ended) {
                    return;
                }
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Takes no more tasks. */
    public void shutdown() {
        if (executor instanceof ThreadPoolExecutor own) {
            own.shutdown();
        }
    }

    private final class Submitted extends CompletableFuture<@Nullable Void> {
        /** Let go before anybody hears of its end, who may wait for its object to be collected. */
        private final AtomicReference<@Nullable Runnable> task;

        Submitted(Runnable task) {
            this.task = new AtomicReference<>(task);
        }

        void run() {
            try {
                if (isCancelled()) {
                    task.set(null);
                } else {
                    Objects.requireNonNull(task.getAndSet(null)).run();
                    complete(null);
                }
            } catch (Throwable failure) {
                completeExceptionally(new CompletionException(failure));
            }
        }

        void await() {
            awaitEnd(this);
        }
    }
}
