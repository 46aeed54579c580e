package dev.reknit.jdbc.connection;

import java.io.PrintWriter;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.logging.Logger;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** Lends the connections that a store has opened with its own URL. It is never exhausted. Thread-safe. */
public final class StorePool implements DataSource {
    private final Database database;
    private final Connections connections;

    StorePool(Database database, Connections connections) {
        this.database = database;
        this.connections = connections;
    }

    @Override
    public Connection getConnection() throws SQLException {
        long nanos = TimeUnit.MILLISECONDS.toNanos(database.timeoutMillis());
        long deadline = System.nanoTime() + nanos;
        Session session = connections.hold(deadline, deadline);
        Connection connection;
        try {
            connection = session.begin(nanos, /* needsPrimary= */ true);
        } catch (SQLException | RuntimeException broken) {
            connections.release(session, /* healthy= */ false);
            throw broken;
        }
        AtomicBoolean isClosed = new AtomicBoolean();
        return (Connection) Proxy.newProxyInstance(
                Connection.class.getClassLoader(), new Class<?>[] {Connection.class}, (self, method, given) -> {
                    if (method.getName().equals("close")) {
                        if (!isClosed.getAndSet(true)) {
                            connections.release(session, isReusable(connection));
                        }
                        return null;
                    }
                    if (isClosed.get() && method.getDeclaringClass() != Object.class) {
                        throw new SQLException("the connection is closed", "08003");
                    }
                    try {
                        return method.invoke(connection, given);
                    } catch (InvocationTargetException thrown) {
                        throw Objects.requireNonNullElse(thrown.getCause(), thrown);
                    }
                });
    }

    /** A connection that is closed within a transaction was dropped after a failure. */
    private static boolean isReusable(Connection connection) {
        try {
            return !connection.isClosed() && connection.getAutoCommit();
        } catch (SQLException broken) {
            return false;
        }
    }

    @Override
    public Connection getConnection(String user, String password) throws SQLException {
        throw new SQLFeatureNotSupportedException();
    }

    @Override
    public @Nullable PrintWriter getLogWriter() {
        return null;
    }

    @Override
    public void setLogWriter(@Nullable PrintWriter out) {}

    @Override
    public void setLoginTimeout(int seconds) {}

    @Override
    public int getLoginTimeout() {
        return 0;
    }

    @Override
    public Logger getParentLogger() throws SQLFeatureNotSupportedException {
        throw new SQLFeatureNotSupportedException();
    }

    @Override
    public <T> T unwrap(Class<T> type) throws SQLException {
        throw new SQLFeatureNotSupportedException();
    }

    @Override
    public boolean isWrapperFor(Class<?> type) {
        return false;
    }

    @Override
    public String toString() {
        return database.toString();
    }
}
