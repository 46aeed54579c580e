package dev.reknit.jdbc;

import dev.reknit.jdbc.connection.Connections;
import dev.reknit.jdbc.connection.Database;
import dev.reknit.jdbc.connection.DriverConnector;
import dev.reknit.jdbc.folder.JdbcFolder;
import dev.reknit.jdbc.sql.Durations;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.store.FolderStore;
import dev.reknit.runtime.store.FolderStoreSettings;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.StoreException;
import java.sql.Driver;
import java.time.Duration;
import javax.sql.DataSource;

/**
 * Opens stores on a data source without configuration. For a configured or shared store, see {@link DataSources}.
 *
 * <pre>{@code
 * Stores.of(Environment.current()).bind("default", JdbcStore.open(dataSource, "shop", FolderStoreSettings.DEFAULTS));
 * }</pre>
 */
public final class JdbcStore {
    private JdbcStore() {}

    /** Opens or creates a store with a lease of 10 seconds and a timeout of 30 seconds. */
    public static Store open(DataSource dataSource, String name, FolderStoreSettings settings) {
        return open(dataSource, name, settings, Durations.LEASE, Durations.MAX_WAIT);
    }

    /**
     * Opens or creates a store.
     *
     * @param dataSource usually a pool; one of its connections is kept until the store is closed
     * @param name of the store in the database
     * @param lease how long another process waits for the store after this one has crashed, 1 s to 1 h
     * @param timeout how long a call waits for an unavailable database, 1 s to 1 h
     * @throws dev.reknit.runtime.store.StoreLockedException if another process has it open
     * @throws StoreException if it cannot be opened
     */
    public static Store open(
            DataSource dataSource, String name, FolderStoreSettings settings, Duration lease, Duration timeout) {
        long leaseMillis = Durations.millis("lease", lease);
        long timeoutMillis = Durations.millis("timeout", timeout);
        Connections connections = DataSources.of(Environment.current()).connections(dataSource);
        Database database = connect(connections, timeoutMillis).forLease(leaseMillis);
        return FolderStore.open(JdbcFolder.open(database, name, leaseMillis), settings);
    }

    /** Connects to a database of the application, without keeping a connection. */
    static Database connect(DataSource dataSource) {
        return connect(Connections.borrowed(dataSource), Durations.MAX_WAIT.toMillis());
    }

    private static Database connect(Connections connections, long timeoutMillis) {
        return Database.of(
                        connections, null, timeoutMillis, Thread.currentThread().getContextClassLoader())
                .connect();
    }

    /** Connects to a URL that includes the credentials. */
    static Database connect(Driver driver, String url) {
        DriverConnector connector = new DriverConnector(driver, url, "", "");
        return Database.of(
                        Connections.own(connector),
                        connector.place(),
                        Durations.MAX_WAIT.toMillis(),
                        driver.getClass().getClassLoader())
                .connect();
    }
}
