package dev.reknit.jdbc;

import dev.reknit.runtime.Parts;
import dev.reknit.runtime.lock.LeaseStore;
import dev.reknit.runtime.lock.LeaseStoreProvider;
import java.sql.Driver;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Keeps locks and leaders in a database, as {@code docs/locks.md} says.
 *
 * @hidden Internal; not part of the API.
 */
public final class JdbcLeaseStoreProvider implements LeaseStoreProvider {
    private static final String URL = "url";
    private static final String USER = "user";
    private static final String PASSWORD = "password";
    private static final String LEASE = "lease";

    /** For {@link java.util.ServiceLoader}. */
    public JdbcLeaseStoreProvider() {}

    @Override
    public String type() {
        return "jdbc";
    }

    @Override
    public Set<String> words() {
        return Set.of(URL, USER, PASSWORD, LEASE);
    }

    @Override
    public LeaseStore open(Map<String, String> settings, @Nullable ClassLoader loader) {
        String url = Places.url("reknit.locks.url", settings.getOrDefault(URL, ""));
        List<Driver> drivers = Parts.of(Driver.class, loader);
        Driver driver = Drivers.find(drivers, url, "");
        if (driver == null) {
            throw new IllegalArgumentException(
                    "reknit.locks.url = " + Places.of(url) + ": " + Drivers.missing(drivers, url, ""));
        }
        Properties properties = new Properties();
        for (String each : List.of(USER, PASSWORD)) {
            if (settings.containsKey(each)) {
                properties.setProperty(each, settings.get(each));
            }
        }
        return JdbcLeaseStore.open(new OwnConnections(driver, url, properties), Places.of(url), length(settings));
    }

    private static Duration length(Map<String, String> settings) {
        String text = settings.getOrDefault(LEASE, "10s");
        try {
            Duration length = Duration.parse(text.startsWith("P") ? text : "PT" + text);
            if (length.compareTo(JdbcStore.SHORTEST) >= 0 && length.compareTo(JdbcStore.LONGEST) <= 0) {
                return length;
            }
        } catch (DateTimeParseException wrong) {
            // As one that is out of range.
        }
        throw new IllegalArgumentException("reknit.locks.lease = " + text + "; allowed: 1s to 1h, with its unit");
    }
}
