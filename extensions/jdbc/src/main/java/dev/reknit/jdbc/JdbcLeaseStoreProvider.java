package dev.reknit.jdbc;

import dev.reknit.jdbc.lease.JdbcLeaseStore;
import dev.reknit.jdbc.sql.Durations;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.lock.LeaseStore;
import dev.reknit.runtime.lock.LeaseStoreProvider;
import dev.reknit.runtime.store.Stores;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Opens lock stores in a database; see {@code docs/calls/locks.md}.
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
        Duration length = Durations.lockLease(settings);
        ConnectionSettings connection =
                new ConnectionSettings("reknit.locks.", word -> settings.getOrDefault(word, ""), loader);
        return new JdbcLeaseStore(connection.database(length.toMillis()), length);
    }

    @Override
    public LeaseStore openWithStore(String store, Map<String, String> settings, @Nullable ClassLoader loader) {
        Duration length = Durations.lockLease(settings);
        ConnectionSettings connection =
                ConnectionSettings.of(Stores.of(Environment.current()).settings(store, loader));
        return new JdbcLeaseStore(connection.database(length.toMillis()), length);
    }
}
