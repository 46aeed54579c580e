package dev.reknit.async.internal;

import io.smallrye.mutiny.Context;
import io.smallrye.mutiny.Multi;
import io.smallrye.mutiny.subscription.ContextSupport;
import java.util.concurrent.Flow;
import org.reactivestreams.FlowAdapters;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;

/** Guards each subscription to a {@link Multi}. The subscriber's context reaches each attempt. */
final class MultiResult extends StreamAdapter<Multi<Object>> {
    MultiResult() {
        super(Multi.class);
    }

    @Override
    public Multi<Object> defer(Call<Multi<Object>> call) {
        return Multi.createFrom().context(context -> {
            Flux<Object> guarded =
                    guard(call, attempt -> asPublisher(attempt, context)).onErrorMap(MessageFailure::unwrap);
            return Multi.createFrom().safePublisher(FlowAdapters.toFlowPublisher(guarded));
        });
    }

    private static Publisher<Object> asPublisher(Multi<Object> attempt, Context context) {
        return subscriber -> attempt.subscribe(new Relay(FlowAdapters.toFlowSubscriber(subscriber), context));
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
            to.onError(MessageFailure.wrap(failure));
        }

        @Override
        public void onComplete() {
            to.onComplete();
        }
    }
}
