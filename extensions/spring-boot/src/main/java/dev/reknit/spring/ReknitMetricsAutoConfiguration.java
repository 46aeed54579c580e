package dev.reknit.spring;

import dev.reknit.micrometer.ReknitMeters;
import dev.reknit.runtime.Environment;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import java.util.List;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Bean;

/** Registers the meters if the application has a Micrometer registry. */
@AutoConfiguration(
        after = ReknitAutoConfiguration.class,
        afterName = {
            "org.springframework.boot.actuate.autoconfigure.metrics.CompositeMeterRegistryAutoConfiguration",
            "org.springframework.boot.micrometer.metrics.autoconfigure.MetricsAutoConfiguration",
            "org.springframework.boot.micrometer.metrics.autoconfigure.CompositeMeterRegistryAutoConfiguration"
        })
@ConditionalOnClass({MeterRegistry.class, ReknitMeters.class})
@ConditionalOnBean(MeterRegistry.class)
@ConditionalOnProperty(name = "reknit.metrics.enabled", matchIfMissing = true)
public class ReknitMetricsAutoConfiguration {
    @Bean(destroyMethod = "close")
    @ConditionalOnMissingBean
    ReknitMeters reknitMeters(ReknitProperties properties) {
        List<Tag> tags = properties.metrics().tags().entrySet().stream()
                .map(each -> Tag.of(each.getKey(), each.getValue()))
                .toList();
        return new ReknitMeters(Environment.system(), tags, properties.metrics().successes());
    }
}
