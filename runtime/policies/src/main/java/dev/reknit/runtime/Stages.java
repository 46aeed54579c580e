package dev.reknit.runtime;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * Operations on stages that also work for the stages of other libraries.
 *
 * @hidden Internal; not part of the API.
 */
public final class Stages {
    private static final Class<?> MINIMAL = CompletableFuture.completedStage("").getClass();

    private Stages() {}

    /** Returns whether a future supports only the methods of a stage, as those of {@code completedStage} do. */
    static boolean isMinimal(CompletableFuture<?> future) {
        return future.getClass() == MINIMAL;
    }

    /** Returns whether a future is a plain one without dependents, so that cancelling it would stop no work. */
    static boolean isUnobserved(CompletableFuture<?> future) {
        return future.getClass() == CompletableFuture.class && future.getNumberOfDependents() == 0;
    }

    /**
     * Cancels a stage, which may be null. A stage that cannot be cancelled keeps running, and its outcome is ignored.
     */
    public static void cancel(@Nullable CompletionStage<?> stage, boolean mayInterruptIfRunning) {
        if (stage == null) {
            return;
        }
        try {
            stage.toCompletableFuture().cancel(mayInterruptIfRunning);
        } catch (UnsupportedOperationException notAFuture) {
            // The contract of CompletionStage allows toCompletableFuture to be unsupported.
        }
    }

    /** Returns whether an attempt has returned null instead of its work. A suspend function's alternate may do so. */
    public static boolean isMissing(@Nullable Object result, Guarded method) {
        return result == null && !(method.deferred() instanceof SuspendFunction);
    }

    /** Returns the failure for an attempt whose work {@link #isMissing}. */
    public static NullPointerException missing(Guarded method) {
        return new NullPointerException(method.site() + " returned null instead of a future or publisher; return a"
                + " completed or empty one, such as CompletableFuture.completedFuture(null)");
    }

    /** Waits for a future and returns its value or throws its failure; returns anything else as it is. */
    public static @Nullable Object await(@Nullable Object result) throws Throwable {
        if (!(result instanceof Future<?> future)) {
            return result;
        }
        try {
            return future.get();
        } catch (ExecutionException failed) {
            throw failed.getCause() == null ? failed : failed.getCause();
        } catch (InterruptedException stop) {
            future.cancel(true);
            throw stop;
        }
    }

    /** Completes a stage from outside, if it supports that. Ignores null. */
    static void complete(@Nullable CompletionStage<?> stage, @Nullable Object value) {
        if (stage instanceof CompletableFuture<?> future) {
            try {
                completable(future).complete(value);
            } catch (UnsupportedOperationException minimal) {
                // A minimal stage cannot be completed. It keeps running, and its outcome is ignored.
            }
        }
    }

    /** As {@link #complete}. */
    static void completeExceptionally(@Nullable CompletionStage<?> stage, Throwable failure) {
        if (stage instanceof CompletableFuture<?> future) {
            try {
                future.completeExceptionally(failure);
            } catch (UnsupportedOperationException minimal) {
                // A minimal stage cannot be completed. It keeps running, and its outcome is ignored.
            }
        }
    }

    @SuppressWarnings("unchecked") // The caller received the stage with the type of this value.
    private static CompletableFuture<@Nullable Object> completable(CompletableFuture<?> future) {
        return (CompletableFuture<@Nullable Object>) future;
    }

    /** Returns a failure as it was thrown, without the wrapper that a dependent stage adds. */
    public static Throwable unwrapped(Throwable failure) {
        return failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
    }
}
