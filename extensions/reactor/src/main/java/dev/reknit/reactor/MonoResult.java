package dev.reknit.reactor;

import dev.reknit.runtime.DeferredResult;
import reactor.core.publisher.Mono;
import reactor.util.context.Context;

/**
 * Guards each subscription to a {@link Mono}. An attempt calls the method and subscribes to its result. Cancelling the
 * subscription cancels the running attempt.
 *
 * @hidden Internal; not part of the API.
 */
public final class MonoResult implements DeferredResult<Mono<Object>> {
    @Override
    public Class<?> type() {
        return Mono.class;
    }

    @Override
    public Mono<Object> defer(Call<Mono<Object>> call) {
        return Mono.deferContextual(context -> Mono.fromFuture(
                call.make(attempt -> attempt.contextWrite(Context.of(context)).toFuture())));
    }
}
