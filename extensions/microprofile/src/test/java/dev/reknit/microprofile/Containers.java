package dev.reknit.microprofile;

import io.smallrye.config.SmallRyeConfigBuilder;
import java.util.Map;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.config.spi.ConfigProviderResolver;
import org.jboss.weld.environment.se.Weld;
import org.jboss.weld.environment.se.WeldContainer;

/** Starts Weld with the extension. */
final class Containers {
    private Containers() {}

    static WeldContainer start(Map<String, String> properties, Class<?>... beans) {
        Config config =
                new SmallRyeConfigBuilder().withDefaultValues(properties).build();
        ConfigProviderResolver.instance()
                .registerConfig(config, Thread.currentThread().getContextClassLoader());
        try {
            return new Weld()
                    .disableDiscovery()
                    .skipShutdownHook()
                    .addExtension(new FaultToleranceExtension())
                    .addBeanClasses(beans)
                    .initialize();
        } finally {
            ConfigProviderResolver.instance().releaseConfig(config);
        }
    }
}
