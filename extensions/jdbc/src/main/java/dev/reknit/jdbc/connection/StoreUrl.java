package dev.reknit.jdbc.connection;

import dev.reknit.jdbc.sql.DatabaseNames;
import dev.reknit.jdbc.sql.Durations;
import dev.reknit.runtime.Services;
import dev.reknit.runtime.store.StoreException;
import java.sql.Driver;
import java.util.List;

/**
 * The location of a store on the command line: a JDBC URL with the credentials, and the store's name after a {@code #}.
 */
public final class StoreUrl {
    private final String url;
    private final String name;

    public StoreUrl(String place) {
        int mark = place.indexOf('#');
        url = mark < 0 ? place : place.substring(0, mark);
        name = mark < 0 ? "default" : place.substring(mark + 1);
    }

    public String name() {
        return name;
    }

    public Database connect() {
        DriverConnector connector = connector();
        ClassLoader loader = driver().getClass().getClassLoader();
        return Database.of(Connections.own(connector), connector.place(), Durations.MAX_WAIT.toMillis(), loader)
                .connect();
    }

    public DriverConnector connector() {
        return new DriverConnector(driver(), url, "", "");
    }

    private Driver driver() {
        List<Driver> drivers = Services.of(Driver.class, StoreUrl.class.getClassLoader());
        Driver driver = Drivers.find(drivers, url, "");
        if (driver == null) {
            throw new StoreException(
                    "Cannot connect to " + DatabaseNames.of(url) + ": " + Drivers.missing(drivers, url, ""), null);
        }
        return driver;
    }
}
