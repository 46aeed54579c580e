package dev.reknit.spring;

import dev.reknit.micrometer.MicrometerTracing;
import dev.reknit.micrometer.ReknitMeters;
import dev.reknit.opentelemetry.ReknitTelemetry;
import dev.reknit.runtime.Environment;
import io.micrometer.tracing.Tracer;
import io.opentelemetry.api.OpenTelemetry;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;

/** Sends spans to the application's tracer, if it has one. */
@AutoConfiguration(after = ReknitAutoConfiguration.class)
@ConditionalOnProperty(name = "reknit.tracing.enabled", matchIfMissing = true)
public class ReknitTracingAutoConfiguration {
    /** With {@code reknit-opentelemetry}: exports spans and events, and also metrics unless Micrometer has them. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(ReknitTelemetry.class)
    static class ByOpenTelemetry {
        @Bean
        @Lazy(false)
        @ConditionalOnMissingBean
        @Nullable
        ReknitTelemetry reknitTelemetry(
                ObjectProvider<OpenTelemetry> telemetry,
                ObjectProvider<ReknitMeters> meters,
                ReknitProperties properties) {
            OpenTelemetry found = telemetry.getIfUnique();
            return found == null
                    ? null
                    : ReknitTelemetry.with(found)
                            .spans(properties.tracing().spans())
                            .metrics(properties.metrics().enabled() && meters.getIfAvailable() == null)
                            .start();
        }
    }

    /** Otherwise exports spans through Micrometer Tracing. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(Tracer.class)
    static class ByMicrometer {
        @Bean
        @Lazy(false)
        Environment.@Nullable Binding reknitTracing(
                ObjectProvider<Tracer> tracer, BeanFactory beans, ReknitProperties properties) {
            Tracer found = tracer.getIfUnique(() -> Tracer.NOOP);
            boolean traced =
                    beans.containsBean("reknitTelemetry") && beans.getBean("reknitTelemetry") instanceof AutoCloseable;
            return traced || found == Tracer.NOOP
                    ? null
                    : Environment.system()
                            .trace(
                                    new MicrometerTracing(found),
                                    properties.tracing().spans());
        }
    }
}
