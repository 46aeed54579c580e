package dev.reknit.jdbc;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.lock.LeaseStore;
import dev.reknit.runtime.lock.LeaseStoreProvider;
import dev.reknit.runtime.store.Stores;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Keeps locks and leaders in a database, as {@code docs/locks.md} says.
 *
 * @hidden Internal; not part of the API.
 */
public final class JdbcLeaseStoreProvider implements LeaseStoreProvider {
    private static final String LEASE = "lease";

    /** For {@link java.util.ServiceLoader}. */
    public JdbcLeaseStoreProvider() {}

    @Override
    public String type() {
        return "jdbc";
    }

    @Override
    public Set<String> words() {
        return ConnectionSettings.wordsWith(LEASE);
    }

    @Override
    public LeaseStore open(Map<String, String> settings, @Nullable ClassLoader loader) {
        Duration length = length(settings);
        ConnectionSettings connection =
                new ConnectionSettings("reknit.locks.", word -> settings.getOrDefault(word, ""), loader);
        return new JdbcLeaseStore(connection.database(length.toMillis()), length);
    }

    @Override
    public LeaseStore openWithStore(String store, Map<String, String> settings, @Nullable ClassLoader loader) {
        Duration length = length(settings);
        ConnectionSettings connection =
                ConnectionSettings.of(Stores.of(Environment.current()).settings(store, loader));
        return new JdbcLeaseStore(connection.database(length.toMillis()), length);
    }

    static Duration length(Map<String, String> settings) {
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
