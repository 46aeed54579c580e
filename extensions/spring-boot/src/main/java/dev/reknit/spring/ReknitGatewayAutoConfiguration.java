package dev.reknit.spring;

import dev.reknit.TimeoutException;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.cloud.gateway.filter.factory.FallbackHeadersGatewayFilterFactory;
import org.springframework.cloud.gateway.filter.factory.SpringCloudCircuitBreakerFilterFactory;
import org.springframework.context.annotation.Bean;
import org.springframework.http.HttpStatus;
import org.springframework.web.reactive.DispatcherHandler;
import org.springframework.web.server.ResponseStatusException;
import reactor.core.publisher.Mono;

/** Provides the {@code CircuitBreaker} and {@code FallbackHeaders} filters of Spring Cloud Gateway on WebFlux. */
@AutoConfiguration(after = ReknitCloudAutoConfiguration.class)
@ConditionalOnClass({SpringCloudCircuitBreakerFilterFactory.class, DispatcherHandler.class})
@ConditionalOnBean(ReknitReactiveCircuitBreakerFactory.class)
public class ReknitGatewayAutoConfiguration {
    @Bean
    @ConditionalOnMissingBean
    SpringCloudCircuitBreakerFilterFactory reknitCircuitBreakerFilterFactory(
            ReknitReactiveCircuitBreakerFactory breakers, ObjectProvider<DispatcherHandler> dispatcher) {
        return new SpringCloudCircuitBreakerFilterFactory(breakers, dispatcher) {
            @Override
            protected Mono<Void> handleErrorWithoutFallback(Throwable failure, boolean resumeWithoutError) {
                if (failure instanceof TimeoutException) {
                    return Mono.error(new ResponseStatusException(HttpStatus.GATEWAY_TIMEOUT, null, failure));
                }
                return resumeWithoutError && Rejection.of(failure) == null ? Mono.empty() : Mono.error(failure);
            }
        };
    }

    @Bean
    @ConditionalOnMissingBean
    FallbackHeadersGatewayFilterFactory reknitFallbackHeadersFilterFactory() {
        return new FallbackHeadersGatewayFilterFactory();
    }
}
