package dev.reknit.runtime.durable.context;

import dev.reknit.RefusedCallException;
import dev.reknit.runtime.state.UndoLog;
import dev.reknit.runtime.state.Waiter;
import dev.reknit.runtime.store.IoThread;
import dev.reknit.runtime.time.Daemons;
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

/**
 * The single thread that writes the checkpoints of a store, so that calls neither wait for them nor interrupt them. The
 * thread exits when it is idle.
 */
public final class CheckpointWriter {
    private static final long DEADLOCK_CHECK_MILLIS = 250;

    private final Executor executor;

    /** The thread that is running a task; null between tasks. */
    private volatile @Nullable Thread thread;

    /** Set by {@link #run}; null unless a checkpoint is being written. */
    private volatile @Nullable Writing writing;

    /**
     * The checkpoint in progress. Its {@code end} is separate from the future that the application gets and may cancel.
     */
    private record Writing(ObjectContext of, CompletableFuture<@Nullable Void> end) {}

    public CheckpointWriter(String store) {
        this(IoThread.pool("reknit-checkpoints " + store, 1));
    }

    /** Creates a writer on an executor that runs one task at a time. */
    public CheckpointWriter(Executor serial) {
        executor = serial;
    }

    /**
     * As {@link CompletableFuture#runAsync}, but the future also completes if the task fails for lack of heap. A
     * temporary writer provides that future.
     */
    public static CompletableFuture<@Nullable Void> runAsync(Runnable task, Executor executor) {
        return new CheckpointWriter(executor).submit(task);
    }

    /** Queues a task behind the earlier ones. */
    public CompletableFuture<@Nullable Void> submit(Runnable task) {
        Submitted submitted = new Submitted(task);
        try {
            executor.execute(Daemons.supervised(() -> {
                thread = Thread.currentThread();
                submitted.run();
                thread = null;
            }));
        } catch (RejectedExecutionException closed) {
            submitted.run(); // The task detects that the object's store is closed, and reports that.
        }
        return submitted;
    }

    /** Queues a task that writes a checkpoint of an object, unless the object is closed by then. */
    public CompletableFuture<@Nullable Void> submit(ObjectContext object, Runnable checkpoint) {
        return submit(() -> run(object, checkpoint));
    }

    /** Runs a checkpoint task directly, within another task. */
    public void run(ObjectContext object, Runnable checkpoint) {
        Writing now = new Writing(object, new CompletableFuture<>());
        writing = now;
        try {
            checkpoint.run();
        } finally {
            writing = null;
            now.end().complete(null);
        }
    }

    /**
     * Waits until no checkpoint of a closed object is being written. Such a checkpoint could delete files that the next
     * object with the same identity reads or builds on.
     *
     * @throws dev.reknit.CheckpointDeadlockException if the writer waits for this thread
     */
    public void awaitClosedObjects() {
        Writing now = writing;
        if (now != null && now.of().state() == ObjectState.CLOSED && !isThisThread()) {
            awaitEnd(now.end());
        }
    }

    /** Returns whether the current thread is the writer, as it is in a listener. */
    public boolean isThisThread() {
        return thread == Thread.currentThread();
    }

    /**
     * Waits uninterruptibly until a submitted task has ended, with any outcome. Returns immediately for any other
     * future.
     *
     * @throws dev.reknit.CheckpointDeadlockException if the writer is waiting for this thread; the task still completes
     *     once that wait ends
     */
    public static void await(CompletableFuture<?> future) {
        if (future instanceof Submitted submitted) {
            submitted.await();
        }
    }

    /**
     * Waits for a task, and rethrows the exception with which the task failed, if any.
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

    /**
     * Throws if called inside a checkpointed call. An operation that waits for the writer would deadlock there, since
     * the writer waits for the call.
     */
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
        // Registers the wait, so that check() can detect a deadlock, and throw with the given advice.
        try (Waiter waiter = Waiter.begin(() -> task.isDone() ? null : thread, () -> "waits for a store")) {
            while (!task.isDone()) {
                try {
                    var unused = task.get(DEADLOCK_CHECK_MILLIS, TimeUnit.MILLISECONDS);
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

    /** Shuts the thread pool down. A task that is submitted later runs on the caller's thread. */
    public void shutdown() {
        if (executor instanceof ThreadPoolExecutor own) {
            own.shutdown();
        }
    }

    /** A queued task and its future. {@link CheckpointWriter#await} recognizes it, to wait with deadlock detection. */
    private final class Submitted extends CompletableFuture<@Nullable Void> {
        /**
         * Cleared before the future completes, because a caller may then wait for the task's object to be collected.
         */
        private final AtomicReference<@Nullable Runnable> task;

        /** What the task has thrown; kept for a repeated {@link #run}. */
        private @Nullable Throwable failure;

        Submitted(Runnable task) {
            this.task = new AtomicReference<>(task);
        }

        /**
         * Runs the task at most once, and completes the future. Completing it needs heap, and may fail; {@link
         * Daemons#supervised} then calls this method again, which repeats only that step.
         */
        void run() {
            try {
                if (isCancelled()) {
                    task.set(null);
                } else if (task.get() != null) {
                    Objects.requireNonNull(task.getAndSet(null)).run();
                }
            } catch (Throwable thrown) {
                failure = thrown;
            }
            if (failure == null) {
                complete(null);
            } else {
                completeExceptionally(new CompletionException(failure));
            }
        }

        void await() {
            awaitEnd(this);
        }
    }
}
