package dev.reknit.jdbc.sql;

import dev.reknit.runtime.internal.LocationException;
import dev.reknit.runtime.internal.Locations;
import dev.reknit.runtime.internal.Redaction;

/** Names databases in messages: by the URL without its parameters, which may contain a password. */
public final class DatabaseNames {
    private DatabaseNames() {}

    public static String of(String url) {
        return Redaction.of(url).replaceFirst("[?;].*$", "");
    }

    /** Parses the value of a configuration key as a JDBC URL. */
    public static String url(String key, String value) {
        try {
            return Locations.jdbcUrl(value);
        } catch (LocationException e) {
            throw new IllegalArgumentException(key + " = " + of(value) + ": " + e.reason(), e);
        }
    }
}
