package dev.reknit.runtime;

import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The stage of a guarded call, or a stage derived from it by {@code thenApply} and the like. It carries a token that
 * identifies the call without retaining the call.
 */
class DependentStage<T> extends CompletableFuture<T> {
    private final Object origin;

    DependentStage(Object origin) {
        this.origin = origin;
    }

    /** Returns the token of the call that a stage comes from; null for any other object. */
    static @Nullable Object origin(@Nullable Object stage) {
        return stage instanceof DependentStage<?> dependent ? dependent.origin : null;
    }

    @Override
    public <U> CompletableFuture<U> newIncompleteFuture() {
        return new DependentStage<>(origin);
    }
}
