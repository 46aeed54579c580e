package dev.reknit.jdbc.connection;

import java.sql.Connection;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/**
 * Opens connections that no {@code AtomicDataSource} behind a data source may join to a transaction. A router or an
 * adapter may lead to such wrappers, but a connection joins only once, and that of a store never does.
 */
public final class DirectConnections {
    private static final ThreadLocal<@Nullable Boolean> ASKED = new ThreadLocal<>();

    /** Opens a connection of the database. */
    @FunctionalInterface
    public interface Opener {
        Connection open() throws SQLException;
    }

    private DirectConnections() {}

    /** Opens a connection, for which each {@code AtomicDataSource} only asks its pool. */
    public static Connection open(Opener opener) throws SQLException {
        Boolean before = ASKED.get();
        ASKED.set(true);
        try {
            return opener.open();
        } finally {
            ASKED.set(before);
        }
    }

    /** Returns whether this thread is within {@link #open}. */
    public static boolean areAsked() {
        return ASKED.get() != null;
    }
}
