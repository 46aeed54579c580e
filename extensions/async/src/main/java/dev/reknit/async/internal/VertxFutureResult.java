package dev.reknit.async.internal;

import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Guards a {@link Future} of Vert.x. The call starts at once. Such a future cannot be cancelled, so the outcome of an
 * abandoned attempt is ignored.
 */
final class VertxFutureResult extends Adapter<Future<Object>> {
    VertxFutureResult() {
        super(Future.class);
    }

    @Override
    public Future<Object> defer(Call<Future<Object>> call) {
        VertxExecutors.requireSupportedVersion();
        Context context = Vertx.currentContext();
        CompletableFuture<@Nullable Object> outcome = call.make(VertxFutureResult::follow);
        // The future of a worker's context would complete in its queue, behind a handler that waits for it.
        return context == null || !context.isEventLoopContext()
                ? Future.fromCompletionStage(outcome)
                : Future.fromCompletionStage(outcome, context);
    }

    private static CompletableFuture<?> follow(Future<Object> attempt) {
        CompletableFuture<@Nullable Object> outcome = new CompletableFuture<>();
        attempt.onComplete(ended -> {
            if (ended.succeeded()) {
                outcome.complete(ended.result());
            } else {
                outcome.completeExceptionally(ended.cause());
            }
        });
        return outcome;
    }
}
