package dev.reknit.jdbc;

import dev.reknit.jdbc.connection.Connections;
import dev.reknit.jdbc.connection.Database;
import dev.reknit.jdbc.connection.DriverConnector;
import dev.reknit.jdbc.connection.Drivers;
import dev.reknit.jdbc.sql.DatabaseNames;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.Services;
import dev.reknit.runtime.store.StoreSettings;
import java.net.URL;
import java.sql.Driver;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * The properties that select the database of a store or of the locks.
 *
 * @param prefix the prefix of the property keys, including the final dot
 * @param values returns a property's value, given the last word of its key; empty if the property is not set
 */
record ConnectionSettings(
        String prefix,
        UnaryOperator<String> values,
        @Nullable ClassLoader loader) {
    private static final String URL = "url";
    private static final String USER = "user";
    private static final String PASSWORD = "password";
    private static final String DRIVER = "driver";
    private static final String DATA_SOURCE = "dataSource";

    static ConnectionSettings of(StoreSettings store) {
        return new ConnectionSettings(
                "reknit.store." + store.name() + ".", word -> store.text(word, ""), store.loader());
    }

    /** Returns the names of the connection properties, together with the given other names. */
    static Set<String> wordsWith(String... others) {
        Set<String> words = new HashSet<>(List.of(URL, USER, PASSWORD, DRIVER, DATA_SOURCE));
        words.addAll(List.of(others));
        return words;
    }

    /**
     * Returns the database without connecting to it.
     *
     * @throws IllegalArgumentException if the properties are invalid
     */
    Database database(long timeoutMillis) {
        if (values.apply(URL).isEmpty() || !values.apply(DATA_SOURCE).isEmpty()) {
            return Database.of(pooled(), null, timeoutMillis, loader);
        }
        String url = DatabaseNames.url(prefix + URL, values.apply(URL));
        DriverConnector connector = new DriverConnector(driver(url), url, values.apply(USER), values.apply(PASSWORD));
        return Database.of(Connections.own(connector), connector.place(), timeoutMillis, loader);
    }

    private Connections pooled() {
        String name = values.apply(DATA_SOURCE);
        DataSources all = DataSources.of(Environment.current());
        DataSource found = all.find(name.isEmpty() ? DataSources.DEFAULT : name);
        if (found == null) {
            throw new IllegalArgumentException(
                    name.isEmpty()
                            ? prefix + URL + " is missing. Set it to a url such as jdbc:postgresql://localhost/shop,"
                                    + " or register a data source with DataSources"
                            : prefix + DATA_SOURCE + " = " + DatabaseNames.of(name) + ": there is no such data source."
                                    + " Register it with DataSources before its first use");
        }
        for (String each : List.of(URL, USER, PASSWORD, DRIVER)) {
            if (!values.apply(each).isEmpty()) {
                throw new IllegalArgumentException(
                        prefix + each + " has no effect with a data source. Remove it, or set only " + prefix + URL);
            }
        }
        return all.connections(found);
    }

    /**
     * Finds the driver for a URL without {@code DriverManager}, which would not look in the application's class loader.
     */
    private Driver driver(String url) {
        String name = values.apply(DRIVER);
        List<Driver> drivers = Services.of(Driver.class, loader);
        Driver found = Drivers.find(drivers, url, name);
        if (found == null) {
            String setting = name.isEmpty() ? URL + " = " + DatabaseNames.of(url) : DRIVER + " = " + name;
            throw new IllegalArgumentException(prefix + setting + ": " + Drivers.missing(drivers, url, name));
        }
        return found;
    }
}
