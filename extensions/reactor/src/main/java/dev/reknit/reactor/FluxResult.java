package dev.reknit.reactor;

import dev.reknit.runtime.GuardedStream;
import dev.reknit.runtime.ReactiveResult;
import java.util.concurrent.Flow;
import org.reactivestreams.FlowAdapters;
import org.reactivestreams.Subscription;
import reactor.core.CoreSubscriber;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Operators;
import reactor.util.context.Context;

/** Guards each subscription to a {@link Flux}. The subscriber's context reaches each attempt. */
final class FluxResult implements ReactiveResult<Flux<Object>> {
    static final FluxResult INSTANCE = new FluxResult();

    @Override
    public Class<?> type() {
        return Flux.class;
    }

    @Override
    public boolean givesOneValue() {
        return false;
    }

    @Override
    public Flux<Object> defer(Call<Flux<Object>> call) {
        return Flux.deferContextual(context -> FlowAdapters.toPublisher(GuardedStream.of(
                this,
                call,
                attempt -> subscriber -> (context.isEmpty() ? attempt : attempt.contextWrite(context))
                        .subscribe(new Forwarder(subscriber)),
                element -> Operators.onDiscard(element, Context.of(context)))));
    }

    /** Reactor trusts its own type of subscriber, and so needs no atomic operations for each element. */
    private record Forwarder(Flow.Subscriber<? super Object> target) implements CoreSubscriber<Object> {
        @Override
        public void onSubscribe(Subscription source) {
            target.onSubscribe(new Flow.Subscription() {
                @Override
                public void request(long count) {
                    source.request(count);
                }

                @Override
                public void cancel() {
                    source.cancel();
                }
            });
        }

        @Override
        public void onNext(Object element) {
            target.onNext(element);
        }

        @Override
        public void onError(Throwable failure) {
            target.onError(failure);
        }

        @Override
        public void onComplete() {
            target.onComplete();
        }
    }
}
