package dev.reknit.reactor;

import dev.reknit.runtime.Guard;
import dev.reknit.runtime.LazyCall;
import org.jspecify.annotations.Nullable;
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
    static {
        ReactorResults.readReactor();
    }

    private Publishers() {}

    /** Guards a {@code Mono} until it completes. */
    public static <T> Mono<T> guard(Guard guard, Mono<T> source) {
        return guard(guard, /* key= */ null, source);
    }

    /** Guards a {@code Mono}, with a key as for {@link Guard#call(Object, Guard.Body)}. */
    @SuppressWarnings("unchecked") // The element passes through unchanged.
    public static <T> Mono<T> guard(Guard guard, @Nullable Object key, Mono<T> source) {
        return (Mono<T>) MonoResult.INSTANCE.defer(LazyCall.of(guard, key, (Mono<Object>) source));
    }

    /** Guards a {@code Flux} until its first element. It keeps its permits and locks until it ends. */
    public static <T> Flux<T> guard(Guard guard, Flux<T> source) {
        return guard(guard, /* key= */ null, source);
    }

    /** Guards a {@code Flux}, with a key as for {@link Guard#call(Object, Guard.Body)}. */
    @SuppressWarnings("unchecked") // The elements pass through unchanged.
    public static <T> Flux<T> guard(Guard guard, @Nullable Object key, Flux<T> source) {
        return (Flux<T>) FluxResult.INSTANCE.defer(LazyCall.of(guard, key, (Flux<Object>) source));
    }
}
