package dev.reknit.jdbc.connection;

import dev.reknit.jdbc.sql.Dialect;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** An open connection of {@link Connections}, used by one thread at a time. */
final class Session {
    private static final Executor DIRECT = Runnable::run;

    private final Connection connection;
    private final Dialect dialect;
    private final boolean autoCommit;
    private final int networkTimeout;
    private @Nullable AutoCloseable ownPool;
    private boolean primary;

    private Session(Connection connection) throws SQLException {
        this.connection = connection;
        this.dialect = Dialect.of(connection); // Reading the dialect also makes a lazy proxy open its connection.
        this.autoCommit = connection.getAutoCommit();
        this.networkTimeout = connection.getNetworkTimeout();
    }

    /** Creates a session that owns a connection. If that fails, closes the connection and throws. */
    static Session of(Connection connection) throws SQLException {
        try {
            return new Session(connection);
        } catch (SQLException | RuntimeException e) {
            Connections.drop(connection);
            throw e;
        }
    }

    Session closing(AutoCloseable pool) {
        ownPool = pool;
        return this;
    }

    Dialect dialect() {
        return dialect;
    }

    /** Returns the connection in auto-commit mode, with a limit on each wait for the server. */
    Connection begin(long nanos, boolean needsPrimary) throws SQLException {
        within(nanos);
        if (!connection.getAutoCommit()) {
            connection.setAutoCommit(true);
        }
        if (needsPrimary && !primary) {
            dialect.checkPrimary(connection);
            primary = true;
        }
        return connection;
    }

    /** Returns the connection as it is, with a limit on each wait for the server. */
    Connection within(long nanos) throws SQLException {
        connection.setNetworkTimeout(DIRECT, (int) Math.min(Integer.MAX_VALUE, Math.max(0, nanos) / 1_000_000 + 1));
        return connection;
    }

    /** Closes the socket. Any thread may call this. */
    void abort() {
        try {
            connection.abort(DIRECT);
        } catch (SQLException | RuntimeException closed) {
            // The connection is discarded in any case.
        }
    }

    /**
     * Restores the connection's settings and closes it. After {@link #abort}, restoring the settings fails, which makes
     * a pool evict the connection.
     */
    void close() {
        try (AutoCloseable pool = ownPool;
                connection) {
            if (!connection.getAutoCommit()) {
                connection.rollback();
            }
            connection.setAutoCommit(autoCommit);
            connection.setNetworkTimeout(DIRECT, networkTimeout);
        } catch (Exception broken) {
            // Nothing is left to release.
        }
    }
}
