package dev.reknit.async.internal;

import io.smallrye.mutiny.Context;
import io.smallrye.mutiny.Uni;
import io.smallrye.mutiny.subscription.UniSubscriber;
import io.smallrye.mutiny.subscription.UniSubscription;
import org.jspecify.annotations.Nullable;

/** Guards each subscription to a {@link Uni}. The subscriber's context reaches each attempt. */
final class UniResult extends Adapter<Uni<Object>> {
    UniResult() {
        super(Uni.class);
    }

    @Override
    public Uni<Object> defer(Call<Uni<Object>> call) {
        return Uni.createFrom().emitter(emitter -> {
            ValueCall<Uni<Object>> subscription = new ValueCall<>(
                    this,
                    (result, attempt) -> result.subscribe().withSubscriber(new Relay(attempt, emitter.context())),
                    emitter::complete,
                    emitter::fail);
            emitter.onTermination(subscription::cancel);
            subscription.run(call);
        });
    }

    private record Relay(ValueCall.Attempt attempt, Context context) implements UniSubscriber<Object> {
        @Override
        public void onSubscribe(UniSubscription subscription) {
            attempt.subscribed(subscription::cancel);
        }

        @Override
        public void onItem(@Nullable Object value) {
            attempt.complete(value);
        }

        @Override
        public void onFailure(Throwable failure) {
            attempt.failed(failure);
        }
    }
}
