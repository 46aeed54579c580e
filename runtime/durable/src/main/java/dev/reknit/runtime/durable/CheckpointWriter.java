package dev.reknit.runtime.durable;

import dev.reknit.runtime.state.Waiter;
import dev.reknit.runtime.store.IoThread;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** The one thread that writes the checkpoints of a store, so that calls neither wait for them nor interrupt them. It ends when it is idle. */
final class CheckpointWriter {
    private static final long LOOK_MILLIS = 250;

    private final ThreadPoolExecutor executor;
    private volatile @Nullable Thread thread;

    CheckpointWriter(String store) {
        executor = IoThread.pool("reknit-checkpoints " + store, 1);
    }

    /** Has a task done, after those before it. */
    CompletableFuture<@Nullable Void> submit(Runnable task) {
        Submitted done = new Submitted(task);
        try {
            executor.execute(() -> {
                thread = Thread.currentThread();
                done.run();
            });
        } catch (RejectedExecutionException closed) {
            done.run(); // It finds that the object's store is closed, and says so.
        }
        return done;
    }

    /**
     * Returns when a task that was submitted has ended, in whichever way; at once for another future. An interrupt is kept.
     *
     * @throws dev.reknit.CheckpointDeadlockException if the writer waits for this thread; the task is done when it does not any more
     */
    static void await(CompletableFuture<?> future) {
        if (future instanceof Submitted submitted) {
            submitted.await();
        }
    }

    /** Takes no more tasks. */
    void shutdown() {
        executor.shutdown();
    }

    private final class Submitted extends CompletableFuture<@Nullable Void> {
        /** Let go before anybody hears of its end, who may wait for its object to be collected. */
        private final AtomicReference<@Nullable Runnable> task;

        Submitted(Runnable task) {
            this.task = new AtomicReference<>(task);
        }

        void run() {
            try {
                if (!isCancelled()) {
                    Objects.requireNonNull(task.getAndSet(null)).run();
                    complete(null);
                }
            } catch (Throwable failure) {
                completeExceptionally(new CompletionException(failure));
            }
        }

        void await() {
            boolean interrupted = false;
            try (Waiter waiter = Waiter.begin(() -> isDone() ? null : thread, () -> "waits for a store")) {
                while (!isDone()) {
                    try {
                        var unused = get(LOOK_MILLIS, TimeUnit.MILLISECONDS);
                    } catch (TimeoutException late) {
                        waiter.check("call Checkpoints after you have let go of that lock, or use Checkpoints.request");
                    } catch (InterruptedException e) {
                        interrupted = true;
                    } catch (ExecutionException failed) {
                        return;
                    }
                }
            } finally {
                if (interrupted) {
                    Thread.currentThread().interrupt();
                }
            }
        }
    }
}
