package dev.reknit.spring;

import dev.reknit.reactor.Publishers;
import dev.reknit.runtime.Guard;
import dev.reknit.spring.ReknitCircuitBreakerFactory.GuardBuilder;
import dev.reknit.spring.internal.settings.CloudKeys.Id;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.circuitbreaker.ReactiveCircuitBreaker;
import org.springframework.cloud.client.circuitbreaker.ReactiveCircuitBreakerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** As {@link ReknitCircuitBreakerFactory}, for publishers. */
public final class ReknitReactiveCircuitBreakerFactory extends ReactiveCircuitBreakerFactory<Guard, GuardBuilder> {
    private @Nullable Function<String, Guard> byDefault;

    @Override
    protected GuardBuilder configBuilder(String id) {
        return new GuardBuilder(new Id(id, id, true));
    }

    @Override
    public void configureDefault(Function<String, Guard> defaults) {
        byDefault = defaults;
    }

    @Override
    public ReactiveCircuitBreaker create(String id) {
        return create(id, id);
    }

    /** Creates the breaker of an id in a group. Only the compatibility with Resilience4j gives the group a meaning. */
    @Override
    public ReactiveCircuitBreaker create(String id, String group) {
        Id asked = new Id(id, group, true);
        Guard custom = byDefault == null
                ? getConfigurations().get(id)
                : getConfigurations().computeIfAbsent(id, byDefault);
        Supplier<Guard> guard = () -> custom != null ? custom : CloudGuards.of(asked);
        return new Guarding(guard);
    }

    private record Guarding(Supplier<Guard> guard) implements ReactiveCircuitBreaker {
        @Override
        public <T> Mono<T> run(Mono<T> call, @Nullable Function<Throwable, Mono<T>> fallback) {
            Mono<T> guarded = Publishers.guard(guard.get(), call);
            return fallback == null ? guarded : guarded.onErrorResume(fallback);
        }

        @Override
        public <T> Flux<T> run(Flux<T> call, @Nullable Function<Throwable, Flux<T>> fallback) {
            Flux<T> guarded = Publishers.guard(guard.get(), call);
            return fallback == null ? guarded : guarded.onErrorResume(fallback);
        }
    }
}
