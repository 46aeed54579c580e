package dev.reknit.runtime;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * The stage of a guarded call, or a stage derived from it by {@code thenApply} and the like. It carries a token that
 * identifies the call without retaining a finished call.
 *
 * <p>Cancelling a derived stage does not cancel its source, except with the JDK's {@code HttpClient}, which specifies
 * that {@code cancel(true)} on any derived future cancels the request. A call whose attempt returns such a future
 * behaves in the same way.
 */
class DependentStage<T> extends CompletableFuture<T> {
    private final Origin origin;

    /** The token of a call. Its number is the state of a {@link PendingCall}, which saves an object. */
    @SuppressWarnings("serial") // It is never serialized.
    static final class Origin extends AtomicInteger {
        /** The unfinished call, if its derived stages cancel it; otherwise null. */
        private volatile @Nullable CompletableFuture<?> cancellable;

        /** Whether a stage was cancelled, perhaps while the call was waiting for its first attempt. */
        private volatile boolean hasCancelledStage;

        Origin(int state) {
            super(state);
        }

        private void cancelIfAsked() {
            CompletableFuture<?> call = cancellable;
            if (call != null && hasCancelledStage && !call.isDone()) {
                call.cancel(true);
            }
        }
    }

    DependentStage(Origin origin) {
        this.origin = origin;
    }

    /** Returns the token of the call that a stage comes from; null for any other object. */
    static @Nullable Object origin(@Nullable Object stage) {
        return stage instanceof DependentStage<?> dependent ? dependent.origin : null;
    }

    /** Lets the derived stages cancel this stage of a call, if those of an attempt's result would cancel that. */
    final void inheritCancellation(@Nullable Object result) {
        if (origin.cancellable == null && isCancelledByDependents(result)) {
            origin.cancellable = this;
            var _ = handle((value, failure) -> origin.cancellable = null);
            origin.cancelIfAsked();
        }
    }

    private static boolean isCancelledByDependents(@Nullable Object result) {
        if (result instanceof DependentStage<?> nested) {
            return nested.origin.cancellable != null;
        }
        return result instanceof CompletableFuture<?>
                && "java.net.http".equals(result.getClass().getModule().getName());
    }

    @Override
    public boolean cancel(boolean mayInterruptIfRunning) {
        boolean wasPending = !isDone();
        boolean cancelled = super.cancel(mayInterruptIfRunning);
        if (wasPending && mayInterruptIfRunning) {
            origin.hasCancelledStage = true;
            origin.cancelIfAsked();
        }
        return cancelled;
    }

    @Override
    public <U> CompletableFuture<U> newIncompleteFuture() {
        return new DependentStage<>(origin);
    }
}
