package dev.reknit.microprofile;

import dev.reknit.runtime.CapturedContext;
import dev.reknit.runtime.DetachedAttempt;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.Stages;
import dev.reknit.runtime.event.Event;
import dev.reknit.runtime.time.WorkerPool;
import jakarta.enterprise.context.control.RequestContextController;
import jakarta.enterprise.context.spi.CreationalContext;
import jakarta.enterprise.inject.spi.Bean;
import jakarta.enterprise.inject.spi.BeanManager;
import java.lang.reflect.Method;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * Runs the attempts and the fallback of an {@code @Asynchronous} method on worker threads. An attempt that returns a
 * stage lasts until the stage completes. An attempt that returns a {@code Future} succeeds on return, with the future
 * as its value.
 */
final class Offloading {
    private final Method method;
    private final boolean returnsStage;
    private final BeanManager beans;
    private final Bean<?> requestController;

    /** The worker threads of this method alone. The pool is bounded, because no waiting caller limits the attempts. */
    private final WorkerPool threads = new WorkerPool(
            "reknit-attempt-",
            WorkerPool.maxThreads(),
            WorkerPool.maxThreads(),
            count -> Environment.system().publish(new Event.ThreadsExhausted(count)));

    Offloading(Method method, BeanManager beans) {
        Class<?> result = method.getReturnType();
        this.method = method;
        this.beans = beans;
        this.returnsStage = result == CompletionStage.class || result == CompletableFuture.class;
        if (!returnsStage && result != Future.class) {
            throw new IllegalArgumentException("@Asynchronous on a method that returns " + result.getTypeName()
                    + "; return Future or CompletionStage");
        }
        this.requestController = beans.resolve(beans.getBeans(RequestContextController.class));
    }

    /** Starts a task, and returns the stage that the policies follow. */
    CompletableFuture<?> start(CapturedContext.Task task) {
        DetachedAttempt worker = new DetachedAttempt(
                CapturedContext.of(Environment.current(), method.getDeclaringClass()), () -> inRequestContext(task));
        Running running = new Running(worker);
        CompletionStage<?> outcome =
                returnsStage ? worker.thenCompose(stage -> adopt((CompletionStage<?>) stage)) : worker;
        forward(outcome, running);
        worker.start(threads::execute);
        return running;
    }

    private Object inRequestContext(CapturedContext.Task task) throws Throwable {
        CreationalContext<?> creation = beans.createCreationalContext(requestController);
        RequestContextController request = (RequestContextController)
                beans.getReference(requestController, RequestContextController.class, creation);
        request.activate();
        try {
            return Objects.requireNonNull(
                    task.run(), () -> method + " or its fallback returned null; return a completed future instead");
        } finally {
            request.deactivate();
            creation.release();
        }
    }

    /** Copies the outcome of a stage to a new future, because a stage need not support {@code toCompletableFuture}. */
    private static CompletableFuture<@Nullable Object> adopt(CompletionStage<?> stage) {
        return forward(stage, new CompletableFuture<>());
    }

    /** Converts the stage of the whole call to the result that the method returns to its caller. */
    Future<?> forCaller(CompletableFuture<?> call) {
        CompletableFuture<@Nullable Object> result = forward(call, new Result(call));
        return returnsStage ? result : new FlattenedFuture(result);
    }

    private static CompletableFuture<@Nullable Object> forward(
            CompletionStage<?> from, CompletableFuture<@Nullable Object> to) {
        from.whenComplete((value, failure) -> {
            if (failure == null) {
                to.complete(value);
            } else {
                to.completeExceptionally(Stages.unwrapped(failure));
            }
        });
        return to;
    }

    /** An attempt. Cancelling does not complete it, because it occupies the bulkhead until its code has ended. */
    private static final class Running extends CompletableFuture<@Nullable Object> {
        private final DetachedAttempt worker;

        Running(DetachedAttempt worker) {
            this.worker = worker;
        }

        @Override
        public boolean cancel(boolean interrupt) {
            if (interrupt) {
                worker.interrupt();
            } else {
                worker.forget();
            }
            return false;
        }
    }

    /**
     * The stage that the caller receives. Only its cancellation is forwarded to the call, so that {@code orTimeout}
     * does not free a permit.
     */
    private static final class Result extends CompletableFuture<@Nullable Object> {
        private final Future<?> call;

        Result(Future<?> call) {
            this.call = call;
        }

        @Override
        public boolean cancel(boolean interrupt) {
            boolean cancelled = super.cancel(interrupt);
            call.cancel(interrupt);
            return cancelled;
        }
    }
}
