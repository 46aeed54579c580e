package dev.reknit.runtime.durable.context;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** Runs tasks in order, one at a time, on the threads of a pool. Thread-safe. */
public final class SerialExecutor implements Executor {
    private final Executor pool;

    @GuardedBy("this")
    private CompletableFuture<?> last = CompletableFuture.completedFuture(true);

    public SerialExecutor(Executor pool) {
        this.pool = pool;
    }

    @Override
    public synchronized void execute(Runnable task) {
        last = last.whenCompleteAsync((result, failure) -> task.run(), pool);
    }
}
