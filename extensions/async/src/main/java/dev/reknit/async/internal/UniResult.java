package dev.reknit.async.internal;

import io.smallrye.mutiny.Context;
import io.smallrye.mutiny.Uni;
import io.smallrye.mutiny.subscription.Cancellable;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Guards each subscription to a {@link Uni}. The subscriber's context reaches each attempt. */
final class UniResult extends Adapter<Uni<Object>> {
    UniResult() {
        super(Uni.class);
    }

    @Override
    public Uni<Object> defer(Call<Uni<Object>> call) {
        return Uni.createFrom()
                .<Object>context(context ->
                        Uni.createFrom().completionStage(make(call, attempt -> subscribe(attempt, context))))
                .onFailure(MessageFailure.class::isInstance)
                .transform(MessageFailure::unwrap);
    }

    private static CompletableFuture<?> subscribe(Uni<Object> attempt, Context context) {
        CompletableFuture<@Nullable Object> outcome = new CompletableFuture<>();
        Cancellable subscription = attempt.subscribe()
                .with(
                        context,
                        outcome::complete,
                        failure -> outcome.completeExceptionally(MessageFailure.wrap(failure)));
        var unused = outcome.whenComplete((value, failure) -> {
            if (outcome.isCancelled()) {
                subscription.cancel();
            }
        });
        return outcome;
    }
}
