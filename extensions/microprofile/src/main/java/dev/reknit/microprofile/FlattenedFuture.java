package dev.reknit.microprofile;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Represents a call until the method has returned a future, and then delegates to that future. */
final class FlattenedFuture implements Future<Object> {
    private final CompletableFuture<?> call;

    FlattenedFuture(CompletableFuture<?> call) {
        this.call = call;
    }

    private Future<?> current() {
        return call.isDone() && !call.isCompletedExceptionally() ? (Future<?>) call.join() : call;
    }

    @Override
    public boolean cancel(boolean interrupt) {
        return call.cancel(interrupt) || current().cancel(interrupt);
    }

    @Override
    public boolean isCancelled() {
        return current().isCancelled();
    }

    @Override
    public boolean isDone() {
        return call.isDone() && current().isDone();
    }

    @Override
    public Object get() throws InterruptedException, ExecutionException {
        return ((Future<?>) call.get()).get();
    }

    @Override
    public Object get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
        long startNanos = System.nanoTime();
        Future<?> returned = (Future<?>) call.get(timeout, unit);
        return returned.get(
                Math.max(0, unit.toNanos(timeout) - (System.nanoTime() - startNanos)), TimeUnit.NANOSECONDS);
    }
}
