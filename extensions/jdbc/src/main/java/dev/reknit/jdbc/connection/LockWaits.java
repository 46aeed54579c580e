package dev.reknit.jdbc.connection;

import dev.reknit.jdbc.sql.Dialect;
import dev.reknit.jdbc.sql.PostgresSql;
import dev.reknit.jdbc.sql.Sql;
import dev.reknit.jdbc.sql.SqlAdvice;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Has PostgreSQL end a wait for a lock shortly before the deadline of its attempt. A waiting session does not notice
 * that its socket was closed, so each abandoned attempt would otherwise occupy a session until the lock is released.
 *
 * <p>The limit is {@code lock_timeout}, local to the transaction, as pools and PgBouncer require. A cancel request or a
 * query timeout would be unsafe: it also ends a commit's wait for a synchronous standby, and the next attempt would
 * acknowledge that unreplicated commit.
 *
 * <p>The limit costs a statement, so it applies only after an attempt has missed its deadline, until none has for an
 * hour. The attempts that were already running, at most one for each connection, stay in the server. Thread-safe.
 */
final class LockWaits {
    private static final long ACTIVE_NANOS = TimeUnit.HOURS.toNanos(1);

    /** The time for the server's answer. Limits are multiples of it, since the driver caches statements by text. */
    private static final long MARGIN_MILLIS = 100;

    private volatile long activeUntil = System.nanoTime();

    /** Whether the user may run PL/pgSQL; null until that is needed. */
    private volatile @Nullable Boolean mayRunBlocks;

    /** Notes the failure of an attempt. Call it before the connection is replaced. */
    void failed(Throwable failure, long deadline) {
        long now = System.nanoTime();
        if (deadline - now <= 0
                || (activeUntil - now > 0 && failure instanceof SQLException sql && SqlAdvice.isLockUnavailable(sql))) {
            activeUntil = now + ACTIVE_NANOS;
        }
    }

    /** Returns whether a wait has lasted until this limit, rather than until a shorter one of the server's settings. */
    static boolean hasUsedUpAttempt(SQLException failure, long deadline) {
        return SqlAdvice.isLockUnavailable(failure)
                && TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime()) <= 2 * MARGIN_MILLIS;
    }

    /** Limits all waits of the connection's transaction, by a statement of its own. */
    void limitTransaction(Connection connection, Dialect dialect, long deadline) throws SQLException {
        if (isActive(dialect)) {
            Sql.execute(connection, setting(connection, deadline));
        }
    }

    /**
     * Returns a connection whose prepared statements send the limit in their own round trip. In auto-commit mode, both
     * then share a transaction. These statements do not support JDBC batches.
     */
    Connection limitStatements(Connection connection, Dialect dialect, long deadline) throws SQLException {
        if (!isActive(dialect) || (connection.getAutoCommit() && !mayRunBlocks(connection))) {
            return connection;
        }
        return proxy(Connection.class, (self, method, arguments) -> {
            if (method.getName().equals("prepareStatement") && arguments.length == 1) {
                String sql = withSetting((String) arguments[0], setting(connection, deadline));
                return withoutFirstResult(connection.prepareStatement(sql));
            }
            return invoke(connection, method, arguments);
        });
    }

    /**
     * Puts the setting first, except that the isolation level stays before it. With {@code autosave}, the driver sets a
     * savepoint before any other text, and the level cannot be changed within a savepoint. Neither statement returns
     * rows, so their order does not matter to the reader of the results.
     */
    private static String withSetting(String sql, String setting) {
        String isolation = OpenTransaction.READ_COMMITTED + "; ";
        return sql.startsWith(isolation)
                ? isolation + setting + "; " + sql.substring(isolation.length())
                : setting + "; " + sql;
    }

    private boolean mayRunBlocks(Connection connection) throws SQLException {
        Boolean known = mayRunBlocks;
        if (known == null) {
            known = !Sql.run(connection, PostgresSql.MAY_RUN_BLOCKS).isEmpty();
            mayRunBlocks = known;
        }
        return known;
    }

    private boolean isActive(Dialect dialect) {
        return dialect == Dialect.POSTGRESQL && activeUntil - System.nanoTime() > 0;
    }

    /** Returns the statement that sets the limit. */
    private static String setting(Connection connection, long deadline) throws SQLException {
        long left = Math.min(Integer.MAX_VALUE, TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime()));
        long millis = left < 2 * MARGIN_MILLIS ? Math.max(1, left / 2) : (left / MARGIN_MILLIS - 1) * MARGIN_MILLIS;
        return PostgresSql.limitLockWaits(millis, connection.getAutoCommit());
    }

    private static PreparedStatement withoutFirstResult(PreparedStatement statement) {
        return proxy(PreparedStatement.class, (self, method, arguments) -> {
            if (!method.getName().startsWith("execute")) {
                return invoke(statement, method, arguments);
            }
            statement.execute();
            boolean hasRows = statement.getMoreResults();
            return switch (method.getName()) {
                case "execute" -> hasRows;
                case "executeQuery" -> statement.getResultSet();
                case "executeUpdate" -> statement.getUpdateCount();
                default -> throw new UnsupportedOperationException(method.getName());
            };
        });
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(LockWaits.class.getClassLoader(), new Class<?>[] {type}, handler));
    }

    private static @Nullable Object invoke(Object target, Method method, Object @Nullable [] arguments)
            throws Throwable {
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException wrapped) {
            throw Objects.requireNonNull(wrapped.getCause());
        }
    }
}
