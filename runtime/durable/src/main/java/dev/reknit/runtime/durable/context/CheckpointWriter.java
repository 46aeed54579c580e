package dev.reknit.runtime.durable.context;

import dev.reknit.CheckpointDeadlockException;
import dev.reknit.RefusedCallException;
import dev.reknit.runtime.state.InstanceLock;
import dev.reknit.runtime.state.UndoLog;
import dev.reknit.runtime.state.Waiter;
import dev.reknit.runtime.store.IoThread;
import dev.reknit.runtime.time.Daemons;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The single thread that writes the checkpoints of a store, so that calls neither wait for them nor interrupt them. The
 * thread exits when it is idle.
 *
 * <p>The thread serves all objects, so it does not wait for a call while another task is queued. An {@link ObjectTask}
 * that meets a call is {@linkplain PostponedTasks postponed}, and runs before the other queued tasks once that call has
 * ended.
 */
public final class CheckpointWriter {
    private static final long DEADLOCK_CHECK_MILLIS = 250;
    private static final String REMEDY =
            "call Checkpoints after you have released that lock, or use Checkpoints.request";

    private final Executor executor;
    private final PostponedTasks postponed = new PostponedTasks();

    /** The oldest first, so that no object misses its turn for ever if many calls end at once. */
    private final Queue<Submitted> resumed = new PriorityBlockingQueue<>(1);

    /** The number of tasks that wait for the thread. */
    private final AtomicInteger queued = new AtomicInteger();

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

    /** Queues a task behind the earlier ones. */
    public CompletableFuture<@Nullable Void> submit(Runnable task) {
        return submit(
                /* object= */ null, () -> {
                    task.run();
                    return true;
                });
    }

    /** Queues a task that is postponed while a call runs on its object. The object is null if that cannot happen. */
    public CompletableFuture<@Nullable Void> submit(@Nullable ObjectContext object, ObjectTask task) {
        Submitted submitted = new Submitted(object, task);
        queued.incrementAndGet();
        try {
            execute(submitted::run, executor);
        } catch (RejectedExecutionException closed) {
            submitted.run(); // The task detects that the object's store is closed, and reports that.
        }
        return submitted;
    }

    private void execute(Runnable task, Executor on) {
        on.execute(Daemons.supervised(() -> {
            thread = Thread.currentThread();
            for (Submitted each = resumed.poll(); each != null; each = resumed.poll()) {
                Daemons.supervised(each::run).run();
            }
            task.run();
            thread = null;
        }));
    }

    /** Runs a checkpoint of an object directly, within another task. Returns false if it has met a running call. */
    public boolean run(ObjectContext object, ObjectTask checkpoint) {
        Writing now = new Writing(object, new CompletableFuture<>());
        writing = now;
        try {
            return checkpoint.tryRun();
        } finally {
            writing = null;
            now.end().complete(null);
        }
    }

    /** Returns whether a task waits for the end of a call on an object. */
    public boolean isPostponed(ObjectContext object) {
        return postponed.has(object);
    }

    /** Returns the number of tasks that wait for the thread. */
    public int queued() {
        return Math.max(0, queued.get());
    }

    /** Returns false if the threads also serve other writers, whose tasks {@link #queued} does not count. */
    public boolean hasOwnThread() {
        return executor instanceof ThreadPoolExecutor;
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
            awaitEnd(now.end(), () -> thread);
        }
    }

    /** Returns whether the current thread is the writer, as it is in a listener. */
    public boolean isThisThread() {
        return thread == Thread.currentThread();
    }

    /** Returns whether a lock is held by a task of this writer. */
    public boolean holds(InstanceLock lock) {
        Thread owner = lock.owner();
        return owner != null && owner == thread;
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

    private static void awaitEnd(CompletableFuture<?> task, Supplier<@Nullable Thread> awaited) {
        boolean interrupted = false;
        // Registers the wait, so that check() can detect a deadlock, and throw with the given advice.
        try (Waiter waiter = Waiter.begin(() -> task.isDone() ? null : awaited.get(), () -> "waits for a store")) {
            while (!task.isDone()) {
                try {
                    var _ = task.get(DEADLOCK_CHECK_MILLIS, TimeUnit.MILLISECONDS);
                } catch (TimeoutException late) {
                    if (awaited.get() == Thread.currentThread()) {
                        throw new CheckpointDeadlockException(
                                "This thread waits for an object that it has locked. This is a deadlock; " + REMEDY);
                    }
                    waiter.check(REMEDY);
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
    private final class Submitted extends CompletableFuture<@Nullable Void>
            implements PostponedTasks.Task, Comparable<Submitted> {
        /**
         * Cleared before the future completes, because a caller may then wait for the task's object to be collected.
         */
        private final AtomicReference<@Nullable ObjectTask> task;

        private final long submittedAt = System.nanoTime();
        private volatile @Nullable ObjectContext object;
        private volatile boolean isPostponed;

        /** What the task has thrown; kept for a repeated {@link #run}. */
        private @Nullable Throwable failure;

        Submitted(@Nullable ObjectContext object, ObjectTask task) {
            this.object = object;
            this.task = new AtomicReference<>(task);
        }

        /**
         * Runs the task, and completes the future unless the task is postponed. Completing it needs heap, and may
         * fail; {@link Daemons#supervised} then calls this method again, which repeats only that step.
         */
        void run() {
            try {
                if (task.get() != null && !finishesOrPostpones()) {
                    return;
                }
            } catch (Throwable thrown) {
                failure = thrown;
            }
            task.set(null);
            object = null;
            if (failure == null) {
                complete(null);
            } else {
                completeExceptionally(new CompletionException(failure));
            }
        }

        private boolean finishesOrPostpones() {
            queued.decrementAndGet();
            if (isCancelled() || Objects.requireNonNull(task.get()).tryRun()) {
                return true;
            }
            synchronized (this) {
                isPostponed = true;
            }
            postponed.add(Objects.requireNonNull(object), this);
            return false;
        }

        @Override
        public int compareTo(Submitted other) {
            return Long.signum(submittedAt - other.submittedAt);
        }

        @Override
        public boolean isOverdue() {
            ObjectTask waiting = task.get();
            return waiting == null || isCancelled() || waiting.isOverdue();
        }

        @Override
        public void resume() {
            synchronized (this) { // The writer may run the task at once, and postpone it again.
                if (isPostponed) { // Otherwise an earlier attempt has failed after this step.
                    resumed.add(this);
                    isPostponed = false;
                    queued.incrementAndGet();
                }
            }
            try {
                execute(() -> {}, executor);
            } catch (RejectedExecutionException closed) {
                execute(() -> {}, IoThread.executor());
            }
        }

        void await() {
            awaitEnd(this, () -> {
                ObjectContext busy = object;
                return isPostponed && busy != null ? busy.lock().owner() : thread;
            });
        }
    }
}
