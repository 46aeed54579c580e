package dev.reknit.spring;

import dev.reknit.reactor.Publishers;
import dev.reknit.runtime.Environment;
import dev.reknit.spring.internal.http.HttpServers;
import dev.reknit.spring.internal.settings.CloudKeys;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.cloud.client.circuitbreaker.CircuitBreakerFactory;
import org.springframework.cloud.client.circuitbreaker.Customizer;
import org.springframework.cloud.client.circuitbreaker.ReactiveCircuitBreakerFactory;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Fallback;
import reactor.core.publisher.Mono;

/**
 * Provides Spring Cloud's circuit breaker factories, unless the application has its own. The factories are deliberately
 * registered too late for Spring Cloud to wrap each {@code @HttpExchange} client, because wrapping would change the
 * client's exceptions; see {@link ReknitHttpServicesAutoConfiguration}. They are fallback beans, because a test's
 * mock of another factory is registered after the conditions are evaluated.
 */
@AutoConfiguration(
        beforeName = ReknitCloudAutoConfiguration.FEIGN,
        afterName = {
            ReknitCloudAutoConfiguration.COMMONS,
            "org.springframework.cloud.circuitbreaker.resilience4j.Resilience4JAutoConfiguration",
            "org.springframework.cloud.circuitbreaker.resilience4j.ReactiveResilience4JAutoConfiguration"
        })
@ConditionalOnClass(CircuitBreakerFactory.class)
public class ReknitCloudAutoConfiguration {
    static final String FEIGN = "org.springframework.cloud.openfeign.FeignAutoConfiguration";
    static final String COMMONS = "org.springframework.cloud.client.CommonsClientAutoConfiguration";

    @Bean
    @Fallback
    @ConditionalOnMissingBean(CircuitBreakerFactory.class)
    ReknitCircuitBreakerFactory reknitCircuitBreakerFactory(
            ObjectProvider<Customizer<ReknitCircuitBreakerFactory>> customizers, BeanFactory beans) {
        if (beans.containsBean("circuitBreakerFeignTargeter")
                && customizers.stream().findAny().isEmpty()
                && !CloudGuards.followsResilience4j()
                && HttpServers.inForce().stream().noneMatch(CloudKeys::configuresBreakers)) {
            Environment.system().publish(SpringCode.SPRING_FEIGN_DEFAULT_BREAKER.with());
        }
        return customized(new ReknitCircuitBreakerFactory(), customizers);
    }

    private static <F> F customized(F factory, ObjectProvider<Customizer<F>> customizers) {
        customizers.orderedStream().forEach(each -> each.customize(factory));
        return factory;
    }

    /** The reactive factory, which needs Reactor. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass({Mono.class, Publishers.class})
    static class Reactive {
        @Bean
        @Fallback
        @ConditionalOnMissingBean(ReactiveCircuitBreakerFactory.class)
        ReknitReactiveCircuitBreakerFactory reknitReactiveCircuitBreakerFactory(
                ObjectProvider<Customizer<ReknitReactiveCircuitBreakerFactory>> customizers) {
            return customized(new ReknitReactiveCircuitBreakerFactory(), customizers);
        }
    }
}
