package dev.reknit.runtime;

import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The stage of a guarded call, or one that was made from it by {@code thenApply} and the like. It knows of which call, and keeps nothing of that. */
class DependentStage<T> extends CompletableFuture<T> {
    private final Object origin;

    DependentStage(Object origin) {
        this.origin = origin;
    }

    /** What stands for the call that a stage comes from; null if it comes from none. */
    static @Nullable Object origin(@Nullable Object stage) {
        return stage instanceof DependentStage<?> dependent ? dependent.origin : null;
    }

    @Override
    public <U> CompletableFuture<U> newIncompleteFuture() {
        return new DependentStage<>(origin);
    }
}
