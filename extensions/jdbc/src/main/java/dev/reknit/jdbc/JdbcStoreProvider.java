package dev.reknit.jdbc;

import dev.reknit.runtime.store.FolderStore;
import dev.reknit.runtime.store.FolderStoreSettings;
import dev.reknit.runtime.store.SharedStore;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.StoreProvider;
import dev.reknit.runtime.store.StoreSettings;
import java.sql.Driver;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Opens stores in databases, as {@code docs/database.md} says.
 *
 * @hidden Internal; not part of the API.
 */
public final class JdbcStoreProvider implements StoreProvider {
    private static final String URL = "url";
    private static final String USER = "user";
    private static final String PASSWORD = "password";
    private static final String DRIVER = "driver";
    private static final String NAME = "name";
    private static final String SHARED = "shared";
    private static final String LEASE = "lease";
    private static final String PATIENCE = "patience";

    /** For {@link java.util.ServiceLoader}. */
    public JdbcStoreProvider() {}

    @Override
    public String type() {
        return "jdbc";
    }

    @Override
    public Set<String> words() {
        Set<String> words = new HashSet<>(FolderStoreSettings.WORDS);
        words.addAll(List.of(URL, USER, PASSWORD, DRIVER, NAME, SHARED, LEASE, PATIENCE));
        return words;
    }

    @Override
    public Store open(StoreSettings settings) {
        FolderStoreSettings form = FolderStoreSettings.of(settings);
        long lease = millis(settings, LEASE, JdbcStore.LEASE);
        return FolderStore.open(JdbcFolder.open(connect(settings), name(settings), lease), form);
    }

    @Override
    public @Nullable SharedStore share(StoreSettings settings) {
        if (!settings.flag(SHARED, false)) {
            return null;
        }
        FolderStoreSettings form = FolderStoreSettings.of(settings);
        long lease = millis(settings, LEASE, JdbcStore.LEASE);
        return JdbcSharedStore.open(connect(settings), name(settings), lease, form);
    }

    private static String name(StoreSettings settings) {
        return settings.text(NAME, settings.name());
    }

    private static Database connect(StoreSettings settings) {
        String value = settings.text(URL, "");
        if (value.isEmpty()) {
            throw settings.refused(
                    URL,
                    "reknit.store." + settings.name() + ".url is missing; allowed: where the database is, such as"
                            + " jdbc:postgresql://localhost/shop");
        }
        String url = Places.url("reknit.store." + settings.name() + ".url", value);
        long patience = millis(settings, PATIENCE, JdbcStore.PATIENCE);
        Connections connections = new OwnConnections(driver(settings, url), url, properties(settings));
        return Database.open(connections, Places.of(url), patience);
    }

    private static long millis(StoreSettings settings, String word, Duration otherwise) {
        Duration duration = settings.duration(word, otherwise);
        if (duration.compareTo(JdbcStore.SHORTEST) < 0 || duration.compareTo(JdbcStore.LONGEST) > 0) {
            throw settings.refused(word, "allowed: 1s to 1h");
        }
        return duration.toMillis();
    }

    private static Properties properties(StoreSettings settings) {
        Properties properties = new Properties();
        for (String each : List.of(USER, PASSWORD)) {
            String text = settings.text(each, "");
            if (!text.isEmpty()) {
                properties.setProperty(each, text);
            }
        }
        return properties;
    }

    /** As the class loader of the class sees them that asked for the store: a {@code DriverManager} would look elsewhere. */
    private static Driver driver(StoreSettings settings, String url) {
        String name = settings.text(DRIVER, "");
        List<Driver> drivers = settings.service(Driver.class);
        Driver found = Drivers.find(drivers, url, name);
        if (found == null) {
            // Not with the url as it is set: there may be a password in it.
            throw new IllegalArgumentException(
                    "reknit.store." + settings.name() + (name.isEmpty() ? ".url = " : ".driver = ")
                            + (name.isEmpty() ? Places.of(url) : name) + ": " + Drivers.missing(drivers, url, name));
        }
        return found;
    }
}
