package dev.reknit.spring.internal.advice;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/**
 * Carries a result or a checked exception outward through one piece of Spring's advice. To that advice it is an
 * unchecked exception, which no cache stores, and which rolls a transaction back. No other code sees it.
 */
final class CarriedOutcome extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** The result; for a publisher, the list of its elements. */
    final transient @Nullable Object value;

    /** Carries a failure, or else a result. */
    CarriedOutcome(@Nullable Object value, @Nullable Throwable failure) {
        super(null, failure, /* enableSuppression= */ false, /* writableStackTrace= */ false);
        this.value = value;
    }

    /** Returns a future that has the result which another one carries, and otherwise the same outcome. */
    @SuppressWarnings({"unchecked", "NullAway"}) // The value has come from a future of the same type.
    static <T> CompletableFuture<T> unwrap(CompletableFuture<T> future) {
        return future.exceptionallyCompose(
                failure -> (failure instanceof CompletionException ? failure.getCause() : failure)
                                instanceof CarriedOutcome carried
                        ? CompletableFuture.completedFuture((T) carried.value)
                        : future);
    }
}
