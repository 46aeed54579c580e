package dev.reknit.jdbc.connection;

import dev.reknit.jdbc.sql.DatabaseNames;
import java.sql.Driver;
import java.sql.SQLException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Finds the JDBC driver for a database URL. */
public final class Drivers {
    private Drivers() {}

    /**
     * Finds a driver for a URL.
     *
     * @param name the class name of the driver; empty for any driver that accepts the URL
     * @return null if there is no such driver
     */
    public static @Nullable Driver find(List<Driver> drivers, String url, String name) {
        return flaw(url) != null
                ? null
                : drivers.stream()
                        .filter(each -> name.isEmpty()
                                ? accepts(each, url)
                                : each.getClass().getName().equals(name))
                        .findFirst()
                        .orElse(null);
    }

    /**
     * Checks a URL for mistakes that would make a driver log the password. Returns a description, or null if there is
     * no such mistake.
     */
    private static @Nullable String flaw(String url) {
        boolean postgres = url.startsWith("jdbc:postgresql:");
        if ((postgres || url.startsWith("jdbc:mariadb:"))
                && DatabaseNames.of(url).contains("***@")) {
            return "the driver does not accept a login before the host; set user and password separately";
        }
        return postgres && url.matches("(?s).*%(?!\\p{XDigit}{2}).*") ? "write a percent sign in the url as %25" : null;
    }

    private static boolean accepts(Driver driver, String url) {
        try {
            // PostgreSQL's driver logs an invalid URL in full.
            return driver.acceptsURL(url.startsWith("jdbc:postgresql:") ? DatabaseNames.of(url) : url);
        } catch (SQLException e) {
            return false;
        }
    }

    /** Returns a message that explains why no driver accepts the URL, and how to fix that. */
    public static String missing(List<Driver> there, String url, String name) {
        String flaw = flaw(url);
        if (flaw != null) {
            return flaw;
        }
        List<String> names =
                there.stream().map(each -> each.getClass().getName()).toList();
        String found = names.isEmpty() ? "there is none" : "there are " + String.join(", ", names);
        String wanted = name.isEmpty()
                ? "no driver on the class path is for " + DatabaseNames.of(url)
                : "there is no such driver";
        String remedy = url.startsWith("jdbc:postgresql:")
                ? "; add org.postgresql:postgresql to the dependencies"
                : "; add the driver of the database to the dependencies";
        return wanted + ", " + found + remedy;
    }
}
