package dev.reknit.spring;

import dev.reknit.BulkheadException;
import dev.reknit.CircuitBreaker;
import dev.reknit.runtime.Guard;
import dev.reknit.spring.internal.settings.CloudKeys.Id;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.circuitbreaker.CircuitBreakerFactory;
import org.springframework.cloud.client.circuitbreaker.ConfigBuilder;

/**
 * Backs each circuit breaker of Spring Cloud with a {@link Guard}. By default the guard has a {@link CircuitBreaker},
 * and the policies configured under {@code reknit.cloud.<id>}. {@link #configureDefault} and {@link #configure} replace
 * the default guard.
 */
public final class ReknitCircuitBreakerFactory
        extends CircuitBreakerFactory<Guard, ReknitCircuitBreakerFactory.GuardBuilder> {
    private @Nullable Function<String, Guard> byDefault;

    /** Builds the guard of an id. */
    public static final class GuardBuilder implements ConfigBuilder<Guard> {
        private final Id id;
        private @Nullable Guard guard;

        GuardBuilder(Id id) {
            this.id = id;
        }

        /** Replaces the default guard. */
        public GuardBuilder guard(Guard other) {
            guard = other;
            return this;
        }

        /** Returns the breaker's id. */
        public String id() {
            return id.name();
        }

        @Override
        public Guard build() {
            return guard != null ? guard : CloudGuards.of(id);
        }
    }

    @Override
    protected GuardBuilder configBuilder(String id) {
        return new GuardBuilder(new Id(id, id, false));
    }

    @Override
    public void configureDefault(Function<String, Guard> defaults) {
        byDefault = defaults;
    }

    @Override
    public org.springframework.cloud.client.circuitbreaker.CircuitBreaker create(String id) {
        return create(id, id);
    }

    /** Creates the breaker of an id in a group. Only the compatibility with Resilience4j gives the group a meaning. */
    @Override
    public org.springframework.cloud.client.circuitbreaker.CircuitBreaker create(String id, String group) {
        Id asked = new Id(id, group, false);
        Guard custom = byDefault == null
                ? getConfigurations().get(id)
                : getConfigurations().computeIfAbsent(id, byDefault);
        Supplier<Guard> guard = () -> custom != null ? custom : CloudGuards.of(asked);
        return new org.springframework.cloud.client.circuitbreaker.CircuitBreaker() {
            @Override
            public <T> T run(Supplier<T> call, Function<Throwable, T> fallback) {
                try {
                    return guard.get().call(call::get);
                } catch (BulkheadException rejection) {
                    CloudGuards.rejected(asked);
                    return fallback.apply(rejection);
                } catch (Exception failure) { // Feign and Kotlin also throw checked exceptions.
                    return fallback.apply(failure);
                } catch (Error error) {
                    if (custom == null && CloudGuards.followsResilience4j()) {
                        return fallback.apply(error);
                    }
                    throw error;
                }
            }
        };
    }
}
