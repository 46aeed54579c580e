package dev.reknit.runtime.durable.shared;

import dev.reknit.LockTimeoutException;
import dev.reknit.runtime.durable.context.CheckpointWriter;
import dev.reknit.runtime.durable.context.ObjectContext;
import dev.reknit.runtime.durable.context.ObjectTask;
import dev.reknit.runtime.durable.context.SerialExecutor;
import dev.reknit.runtime.store.IoThread;
import dev.reknit.runtime.time.Nanos;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs the background work of a {@link SharedObject} that needs its row. The threads serve all objects, so a task waits
 * there only briefly. If the row stays locked, the task is postponed until this process's call has ended. It then
 * queues for the row on other threads, where the call of another process delays only tasks that are late already.
 */
final class BackgroundWork {
    private static final int THREADS = 4;
    private static final Executor FIRST = IoThread.pool("reknit-shared-checkpoints", THREADS);
    private static final Executor LATE = IoThread.pool("reknit-shared-late-checkpoints", THREADS);
    private static final long FIRST_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final ObjectCopy copy;
    private final long timeoutNanos;

    BackgroundWork(ObjectCopy copy, long timeoutNanos) {
        this.copy = copy;
        this.timeoutNanos = timeoutNanos;
    }

    /**
     * Queues work.
     *
     * @param isAwaited whether a caller waits for it, so that it fails if a call outlasts the store's timeout
     * @param work receives the longest wait for the row in nanoseconds, after which it throws LockTimeoutException
     */
    CompletableFuture<@Nullable Void> submit(boolean isAwaited, LongConsumer work) {
        Task task = new Task(isAwaited, work);
        return new CheckpointWriter(new SerialExecutor(task)).submit(task.object, task);
    }

    private final class Task implements ObjectTask, Executor {
        final ObjectContext object = copy.durable().context();
        private final boolean isAwaited;
        private final LongConsumer work;
        private final long began = System.nanoTime();
        private volatile boolean isLate;

        Task(boolean isAwaited, LongConsumer work) {
            this.isAwaited = isAwaited;
            this.work = work;
        }

        @Override
        public void execute(Runnable attempt) {
            (isLate ? LATE : FIRST).execute(attempt);
        }

        @Override
        public boolean tryRun() {
            if (isLate && isOverdue() && object.lock().isLocked()) {
                throw new LockTimeoutException("No checkpoint of " + object + " is written: "
                        + object.lock().runningCall() + " has held it for " + Nanos.text(System.nanoTime() - began)
                        + ". Try again when that call has ended");
            }
            try {
                work.accept(isLate ? timeoutNanos : Math.min(timeoutNanos, FIRST_WAIT_NANOS));
                return true;
            } catch (LockTimeoutException busy) {
                if (isLate) {
                    throw busy;
                }
                isLate = true;
                return false;
            }
        }

        @Override
        public boolean isOverdue() {
            return copy.hasEnded() || (isAwaited && System.nanoTime() - began >= timeoutNanos);
        }
    }
}
