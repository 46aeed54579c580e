package dev.reknit.spring;

import java.util.List;
import java.util.function.Predicate;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.actuate.autoconfigure.endpoint.condition.ConditionalOnAvailableEndpoint;
import org.springframework.boot.actuate.endpoint.SecurityContext;
import org.springframework.boot.actuate.endpoint.Show;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnExpression;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.Environment;

/** Provides endpoints and health if the application has Spring Boot's actuator. */
@AutoConfiguration(after = ReknitAutoConfiguration.class)
public class ReknitActuatorAutoConfiguration {

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(ConditionalOnAvailableEndpoint.class)
    static class Endpoints {
        @Bean
        @ConditionalOnAvailableEndpoint(ReknitEndpoint.class)
        ReknitEndpoint reknitEndpoint(Environment environment) {
            return new ReknitEndpoint(seesAll(environment, "reknit"));
        }

        @Bean
        @ConditionalOnAvailableEndpoint(ReknitEventsEndpoint.class)
        @Lazy(false)
        RecentEvents reknitRecentEvents(ReknitProperties properties) {
            return new RecentEvents(properties.events().size());
        }

        @Bean
        @ConditionalOnAvailableEndpoint(ReknitEventsEndpoint.class)
        ReknitEventsEndpoint reknitEventsEndpoint(RecentEvents events, Environment environment) {
            return new ReknitEventsEndpoint(events, seesAll(environment, "reknitevents"));
        }

        /** Decides who sees hidden values, by {@code show-values} and {@code roles}, as Spring's own endpoints do. */
        private static Predicate<SecurityContext> seesAll(Environment environment, String endpoint) {
            Binder binder = Binder.get(environment);
            String prefix = "management.endpoint." + endpoint;
            Show show = binder.bind(prefix + ".show-values", Show.class).orElseGet(() -> Show.NEVER);
            List<String> roles = binder.bind(prefix + ".roles", Bindable.listOf(String.class))
                    .orElseGet(List::of);
            return security -> show.isShown(security, roles);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = Boot3HealthIndicator.TYPE)
    @ConditionalOnExpression(
            "'${management.health.reknit.enabled:${management.health.defaults.enabled:true}}' != 'false'")
    static class HealthOnBoot3 {
        @Bean
        static Boot3HealthIndicator reknitHealthIndicator(ObjectProvider<ReknitProperties> properties) {
            return new Boot3HealthIndicator(
                    () -> properties.getObject().health().breakers());
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(
            name = "org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator")
    static class HealthOfStores {
        @Bean
        @org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator("reknit")
        ReknitHealthIndicator reknitHealthIndicator(ReknitProperties properties) {
            return new ReknitHealthIndicator(properties.health().breakers());
        }
    }
}
