package dev.reknit.tck;

import java.io.IOException;
import java.io.InputStream;
import java.util.Properties;
import java.util.Set;
import org.eclipse.microprofile.config.spi.ConfigSource;
import org.jboss.arquillian.container.spi.event.container.BeforeDeploy;
import org.jboss.arquillian.core.api.annotation.Observes;
import org.jboss.arquillian.core.spi.LoadableExtension;
import org.jboss.shrinkwrap.api.Archive;
import org.jboss.shrinkwrap.api.Node;
import org.jboss.shrinkwrap.api.asset.ArchiveAsset;

/** Supplies the configuration files of the current deployment, since embedded Weld does not load nested jars. */
public class DeployedConfig implements LoadableExtension, ConfigSource {
    private static final Properties DEPLOYED = new Properties();

    @Override
    public void register(ExtensionBuilder builder) {
        builder.observer(DeployedConfig.class);
    }

    public void deploying(@Observes BeforeDeploy event) throws IOException {
        DEPLOYED.clear();
        load(event.getDeployment().getArchive());
    }

    private static void load(Archive<?> archive) throws IOException {
        for (Node each : archive.getContent().values()) {
            if (each.getAsset() instanceof ArchiveAsset nested) {
                load(nested.getArchive());
            } else if (each.getPath().get().endsWith("/META-INF/microprofile-config.properties")) {
                try (InputStream in = each.getAsset().openStream()) {
                    DEPLOYED.load(in);
                }
            }
        }
    }

    @Override
    public Set<String> getPropertyNames() {
        return DEPLOYED.stringPropertyNames();
    }

    @Override
    public String getValue(String name) {
        return DEPLOYED.getProperty(name);
    }

    @Override
    public String getName() {
        return "deployment";
    }
}
