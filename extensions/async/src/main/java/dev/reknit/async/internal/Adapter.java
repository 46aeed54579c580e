package dev.reknit.async.internal;

import dev.reknit.runtime.DeferredResult;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** An adapter whose calls stay on the Vert.x context of their caller, if it has one. Immutable. */
abstract class Adapter<T> implements DeferredResult<T> {
    private static final boolean HAS_VERTX = AsyncResults.isPresent("io.vertx.core.Vertx");

    private final Class<?> type;

    Adapter(Class<?> type) {
        this.type = type;
    }

    @Override
    public final Class<?> type() {
        return type;
    }

    @Override
    public final @Nullable Executor callersExecutor() {
        return HAS_VERTX ? VertxExecutors.current() : null;
    }

    /** Makes a call whose attempts are cancelled on the caller's context, since that runs their cleanup. */
    final CompletableFuture<@Nullable Object> make(Call<T> call, Function<T, CompletionStage<?>> work) {
        Executor executor = callersExecutor();
        return call.make(executor == null ? work : attempt -> cancelledBy(executor, work.apply(attempt)));
    }

    private static CompletableFuture<?> cancelledBy(Executor executor, CompletionStage<?> attempt) {
        CompletableFuture<@Nullable Object> outcome = new CompletableFuture<>();
        var unused = attempt.whenComplete((value, failure) -> {
            if (failure == null) {
                outcome.complete(value);
            } else {
                outcome.completeExceptionally(failure);
            }
        });
        unused = outcome.whenComplete((value, failure) -> {
            if (outcome.isCancelled()) {
                executor.execute(() -> attempt.toCompletableFuture().cancel(true));
            }
        });
        return outcome;
    }
}
