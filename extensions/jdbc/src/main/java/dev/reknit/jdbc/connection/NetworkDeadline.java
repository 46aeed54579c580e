package dev.reknit.jdbc.connection;

import java.sql.Connection;
import java.sql.SQLException;

/**
 * Limits how long an application's connection waits for the server while Reknit uses it. If the connection already has
 * a shorter limit, that limit is kept.
 */
public record NetworkDeadline(Connection connection, int previousMillis) implements AutoCloseable {
    private static final int UNCHANGED = -1;

    public static NetworkDeadline on(Connection connection, int millis) {
        try {
            int previous = connection.getNetworkTimeout();
            if (previous == 0 || previous > millis) {
                connection.setNetworkTimeout(Runnable::run, millis);
                return new NetworkDeadline(connection, previous);
            }
        } catch (SQLException closedOrEmbedded) {
            // The connection is closed or embedded, so it never waits for a network.
        }
        return new NetworkDeadline(connection, UNCHANGED);
    }

    @Override
    public void close() {
        try {
            if (previousMillis != UNCHANGED) {
                connection.setNetworkTimeout(Runnable::run, previousMillis);
            }
        } catch (SQLException closed) {
            // The pool will discard the broken connection.
        }
    }
}
