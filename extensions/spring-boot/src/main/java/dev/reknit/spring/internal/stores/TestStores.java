package dev.reknit.spring.internal.stores;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.config.Setting;
import dev.reknit.runtime.lock.LeaseRegistry;
import dev.reknit.runtime.store.StoreSettings;
import dev.reknit.runtime.store.Stores;
import dev.reknit.spring.internal.settings.StateArtifacts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.springframework.core.env.PropertyResolver;
import org.springframework.util.FileSystemUtils;

/**
 * The stores, locks, breakers and limits of one test context. Spring caches contexts, so several contexts with the same
 * durable beans are alive at once. A store gets a temporary folder if it has no configured location, or if another
 * context uses its location.
 */
public final class TestStores {
    public static final String BEAN = "reknitTestStores";

    private static final Map<String, TestStores> LOCATIONS = new ConcurrentHashMap<>();

    /** The stores of the process, kept here while the stores of a test replace them. Guarded by the class. */
    private static @Nullable Map<Class<?>, Object> replaced;

    private final PropertyResolver properties;
    private final Map<Class<?>, Object> parts = new ConcurrentHashMap<>();
    private final Map<String, Optional<Path>> folders = new ConcurrentHashMap<>();
    private final AtomicInteger count = new AtomicInteger();
    private @Nullable Path root;

    public TestStores(PropertyResolver properties) {
        this.properties = properties;
    }

    /** Switches to the stores of a test context or, if the argument is null, back to the stores of the process. */
    static synchronized void activate(@Nullable TestStores test) {
        Environment system = Environment.system();
        if (test != null) {
            Map<Class<?>, Object> previous = system.switchParts(test.parts);
            replaced = replaced == null ? previous : replaced;
            if (StateArtifacts.HAS_STORES) {
                Stores.of(system).redirect(test::folder);
            }
        } else if (replaced != null) {
            system.switchParts(replaced);
            replaced = null;
        }
    }

    /** Adds a lock folder unless locks are configured, so that an idle context does not remain the leader. */
    public List<Setting> withLocks(List<Setting> settings, @Nullable ClassLoader loader) {
        String prefix = "reknit.locks.";
        String origin = "test context";
        boolean configured = settings.stream().anyMatch(each -> each.key().startsWith(prefix))
                || Environment.system()
                        .configuration()
                        .named(prefix, LeaseRegistry.words(loader), loader)
                        .values()
                        .stream()
                        .anyMatch(each ->
                                !each.origin().equals(origin) && !each.origin().startsWith(prefix));
        List<Setting> all = new ArrayList<>(settings);
        if (!configured) {
            all.add(new Setting(prefix + "folder", root().resolve("locks").toString(), origin));
        }
        return all;
    }

    private @Nullable Path folder(StoreSettings store) {
        return folders.computeIfAbsent(
                        store.name(),
                        name -> claim(store)
                                ? Optional.empty()
                                : Optional.of(root().resolve("store-" + count.incrementAndGet())))
                .orElse(null);
    }

    private boolean claim(StoreSettings store) {
        String type = store.text("type", "folder");
        String location;
        if (type.equals("jdbc")) {
            // Without a URL the database is embedded, and belongs to this context.
            location =
                    store.name() + " " + store.text("url", properties.getProperty("spring.datasource.url", toString()));
        } else if (!store.text("folder", "").isEmpty()) {
            location = store.path("folder", "").toAbsolutePath().normalize().toString();
        } else if (type.equals("folder")) {
            return false;
        } else {
            location = store.name() + " " + type;
        }
        return LOCATIONS.computeIfAbsent(location, free -> this) == this;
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
