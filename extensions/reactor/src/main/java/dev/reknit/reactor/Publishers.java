package dev.reknit.reactor;

import dev.reknit.runtime.DeferredResult;
import dev.reknit.runtime.Guard;
import java.util.concurrent.CompletionStage;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Guards publishers without weaving. Each subscription is a guarded call, and each attempt subscribes again.
 *
 * <pre>{@code
 * Mono<Price> price = Publishers.guard(PRICES, client.price(article));
 * }</pre>
 */
public final class Publishers {
    private Publishers() {}

    /** Guards a {@code Mono} until it completes. */
    @SuppressWarnings("unchecked") // elements pass through unchanged
    public static <T> Mono<T> guard(Guard guard, Mono<T> source) {
        return (Mono<T>) new MonoResult().defer(call(guard, (Mono<Object>) source));
    }

    /**
     * Guards a {@code Flux} until its first element. Unlike a woven method, a guard also releases its permits and locks
     * at the first element.
     */
    @SuppressWarnings("unchecked") // elements pass through unchanged
    public static <T> Flux<T> guard(Guard guard, Flux<T> source) {
        return (Flux<T>) new FluxResult().defer(call(guard, (Flux<Object>) source));
    }

    @SuppressWarnings("unchecked") // the stage is only read
    private static <P> DeferredResult.Call<P> call(Guard guard, P source) {
        return work ->
                guard.stage(() -> (CompletionStage<Object>) work.apply(source)).toCompletableFuture();
    }
}
