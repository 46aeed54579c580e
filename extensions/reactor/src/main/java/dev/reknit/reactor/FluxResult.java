package dev.reknit.reactor;

import dev.reknit.runtime.GuardedStream;
import dev.reknit.runtime.ReactiveResult;
import org.reactivestreams.FlowAdapters;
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
                attempt -> FlowAdapters.toFlowPublisher(attempt.contextWrite(context)),
                element -> Operators.onDiscard(element, Context.of(context)))));
    }
}
