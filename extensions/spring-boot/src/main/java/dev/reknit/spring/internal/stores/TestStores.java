package dev.reknit.spring.internal.stores;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.config.Setting;
import dev.reknit.runtime.config.TestSettings;
import dev.reknit.runtime.internal.Locations;
import dev.reknit.runtime.lock.LeaseRegistry;
import dev.reknit.runtime.store.StoreRedirection;
import dev.reknit.runtime.store.Stores;
import dev.reknit.spring.internal.settings.SpringSettings;
import dev.reknit.spring.internal.settings.StateArtifacts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BinaryOperator;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.util.FileSystemUtils;

/**
 * The stores, locks, breakers and limits of one test context. Spring caches contexts, so several contexts with the same
 * durable beans are alive at once. A store gets a temporary folder unless the test has set its location, and no
 * other context uses that location. Locks are in memory unless the test has set theirs.
 */
public final class TestStores {
    public static final String BEAN = "reknitTestStores";

    private static final String DATA_SOURCE = "spring.datasource.url";
    private static final Map<String, TestStores> LOCATIONS = new ConcurrentHashMap<>();

    /** The stores of the process, kept here while the stores of a test replace them. Guarded by the class. */
    private static @Nullable Map<Class<?>, Object> replaced;

    private final ConfigurableEnvironment properties;
    private final Map<Class<?>, Object> parts = new ConcurrentHashMap<>();
    private final Map<String, Path> folders = new ConcurrentHashMap<>();
    private final Map<String, Boolean> claims = new ConcurrentHashMap<>();
    private final AtomicInteger count = new AtomicInteger();
    private @Nullable Path root;

    public TestStores(ConfigurableEnvironment properties) {
        this.properties = properties;
    }

    /** Switches to the stores of a test context or, if the argument is null, back to the stores of the process. */
    static synchronized void activate(@Nullable TestStores test) {
        Environment system = Environment.system();
        if (test != null) {
            Map<Class<?>, Object> previous = system.switchParts(test.parts);
            replaced = replaced == null ? previous : replaced;
            LeaseRegistry.of(system).isolate(test::isOfTest);
            if (StateArtifacts.HAS_STORES) {
                Stores.of(system).redirect(new StoreRedirection(test::isOfTest, test::claim, test::folder));
            }
        } else if (replaced != null) {
            system.switchParts(replaced);
            replaced = null;
        }
    }

    /** Lets a test that starts a context by itself, without Spring's test framework, name the locations of stores. */
    public static void recognizeSettingsIn(ConfigurableEnvironment properties) {
        if (TestSettings.areRunning()) {
            TestStores plain = new TestStores(properties);
            TestSettings.recognize(each -> plain.isOfTest(each) || plain.isDefault(SpringSettings.propertyOf(each)));
        }
    }

    /** Returns whether a property is set only by code, as {@code SpringApplicationBuilder.properties} does. */
    private boolean isDefault(String property) {
        ConfigurationPropertyName name = ConfigurationPropertyName.adapt(property, '.');
        for (ConfigurationPropertySource each : ConfigurationPropertySources.get(properties)) {
            if (each.getConfigurationProperty(name) != null) {
                return each.getUnderlyingSource() instanceof PropertySource<?> source
                        && source.getName().equals("defaultProperties");
            }
        }
        return false;
    }

    /** A test that names the context's database also names the stores and locks that the application keeps in it. */
    private boolean isOfTest(Setting setting) {
        boolean isInDatabase =
                setting.key().endsWith(".type") && setting.value().strip().equals("jdbc");
        return setting.isOfJvm()
                || isSetByTest(SpringSettings.propertyOf(setting))
                || (isInDatabase && isSetByTest(DATA_SOURCE));
    }

    /**
     * Returns whether a property comes from a source that precedes the environment variables and the application's
     * files. Spring puts all sources of a test there, and only two of the application.
     */
    private boolean isSetByTest(String property) {
        ConfigurationPropertyName name = ConfigurationPropertyName.adapt(property, '.');
        for (ConfigurationPropertySource each : ConfigurationPropertySources.get(properties)) {
            String source = each.getUnderlyingSource() instanceof PropertySource<?> named ? named.getName() : "";
            if (source.equals(StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME)) {
                break;
            }
            if (each.getConfigurationProperty(name) != null) {
                return !source.equals("spring.application.json") && !source.startsWith("bootstrapProperties");
            }
        }
        return false;
    }

    private Path folder(String store) {
        return folders.computeIfAbsent(store, name -> root().resolve("store-" + count.incrementAndGet()));
    }

    /** Returns whether this context may use a location. The first answer for a store stays. */
    private boolean claim(String store, Map<String, Setting> settings) {
        BinaryOperator<String> text = (property, otherwise) -> Optional.ofNullable(settings.get(property))
                .map(each -> each.value().strip())
                .orElse(otherwise);
        String type = text.apply("type", "folder");
        String folder = text.apply("folder", "");
        String location;
        if (type.equals("jdbc")) {
            // Without a URL the database is embedded, and belongs to this context.
            location = store + " " + text.apply("url", properties.getProperty(DATA_SOURCE, toString()));
        } else if (!folder.isEmpty()) {
            location = Locations.path(folder).toAbsolutePath().normalize().toString();
        } else {
            location = store + " " + type;
        }
        return claims.computeIfAbsent(store, name -> LOCATIONS.computeIfAbsent(location, free -> this) == this);
    }

    private synchronized Path root() {
        try {
            if (root == null) {
                root = Files.createTempDirectory("reknit-test-");
            }
            return root;
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot create a folder for the test's stores. Check java.io.tmpdir", e);
        }
    }

    /** Releases the locations and deletes the temporary folders, after the stores have closed. */
    public synchronized void close() {
        activate(null);
        LOCATIONS.values().removeIf(each -> each == this);
        FileSystemUtils.deleteRecursively(root == null ? null : root.toFile());
    }
}
