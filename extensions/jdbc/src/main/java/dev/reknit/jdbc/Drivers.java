package dev.reknit.jdbc;

import java.sql.Driver;
import java.sql.SQLException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Which driver is for which database. */
final class Drivers {
    private Drivers() {}

    /**
     * Finds one.
     *
     * @param name of its class; empty for any that takes the url
     * @return null if there is none
     */
    static @Nullable Driver find(List<Driver> drivers, String url, String name) {
        return hasUnsupportedLogin(url)
                ? null
                : drivers.stream()
                        .filter(each -> name.isEmpty()
                                ? accepts(each, url)
                                : each.getClass().getName().equals(name))
                        .findFirst()
                        .orElse(null);
    }

    /** These drivers would take the password for a host or port, and log it. */
    private static boolean hasUnsupportedLogin(String url) {
        return (url.startsWith("jdbc:postgresql:") || url.startsWith("jdbc:mariadb:"))
                && Places.of(url).contains("***@");
    }

    private static boolean accepts(Driver driver, String url) {
        try {
            return driver.acceptsURL(
                    url.startsWith("jdbc:postgresql:") ? Places.of(url) : url); // It logs bad ones whole.
        } catch (SQLException e) {
            return false;
        }
    }

    /** Why there is none, and what to do about it. */
    static String missing(List<Driver> there, String url, String name) {
        if (hasUnsupportedLogin(url)) {
            return "the driver does not accept user:password@ in a url; set user and password separately";
        }
        List<String> names =
                there.stream().map(each -> each.getClass().getName()).toList();
        String found = names.isEmpty() ? "there is none" : "there are " + String.join(", ", names);
        String wanted =
                name.isEmpty() ? "no driver on the class path is for " + Places.of(url) : "there is no such driver";
        String cure = url.startsWith("jdbc:postgresql:")
                ? "; add org.postgresql:postgresql to the dependencies"
                : "; add the driver of the database to the dependencies";
        return wanted + ", " + found + cure;
    }
}
