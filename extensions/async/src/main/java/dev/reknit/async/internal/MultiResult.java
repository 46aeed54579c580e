package dev.reknit.async.internal;

import dev.reknit.runtime.GuardedStream;
import io.smallrye.mutiny.Context;
import io.smallrye.mutiny.Multi;
import io.smallrye.mutiny.subscription.ContextSupport;
import java.util.concurrent.Flow;

/** Guards each subscription to a {@link Multi}. The subscriber's context reaches each attempt. */
final class MultiResult extends Adapter.OfStream<Multi<Object>> {
    MultiResult() {
        super(Multi.class);
    }

    @Override
    public Multi<Object> defer(Call<Multi<Object>> call) {
        return Multi.createFrom()
                .context(context -> Multi.createFrom()
                        .safePublisher(GuardedStream.of(
                                this, call, attempt -> to -> attempt.subscribe(new Relay(to, context)))));
    }

    /** Forwards the signals of an attempt. Mutiny takes the context from the subscriber. */
    private record Relay(Flow.Subscriber<? super Object> to, Context context)
            implements Flow.Subscriber<Object>, ContextSupport {
        @Override
        public void onSubscribe(Flow.Subscription subscription) {
            to.onSubscribe(subscription);
        }

        @Override
        public void onNext(Object element) {
            to.onNext(element);
        }

        @Override
        public void onError(Throwable failure) {
            to.onError(failure);
        }

        @Override
        public void onComplete() {
            to.onComplete();
        }
    }
}
