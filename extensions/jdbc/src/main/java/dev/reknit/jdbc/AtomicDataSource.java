package dev.reknit.jdbc;

import dev.reknit.jdbc.connection.DirectConnections;
import dev.reknit.jdbc.connection.DirectConnections.Opener;
import dev.reknit.jdbc.transaction.TransactionSource;
import dev.reknit.runtime.Environment;
import java.io.PrintWriter;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.logging.Logger;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Commits the rows that {@link dev.reknit.Atomic} methods change together with the durable objects that they change. Use
 * it in place of the application's data source, and create it before the first durable object:
 *
 * <pre>{@code
 * DataSource database = AtomicDataSource.of(pool);
 * }</pre>
 *
 * <p>Every call on a durable object joins the surrounding transaction, unless its store has {@code joinTransactions =
 * off}. Objects follow a rollback to a savepoint.
 *
 * <p>Every connection takes part, whether plain JDBC, Spring or an object-relational mapper asks for it. A
 * {@link dev.reknit.Locked} method that is called inside one of its transactions holds the lock until that ends.
 * Supports PostgreSQL, MariaDB, MySQL and H2; see {@code docs/state/transactions.md}. Thread-safe.
 */
public final class AtomicDataSource implements DataSource, AutoCloseable {
    private final DataSource target;
    private final TransactionSource source;

    private AtomicDataSource(DataSource target, Environment environment) {
        this.target = target;
        this.source = new TransactionSource(this, target, environment);
    }

    /**
     * Wraps a data source, without connecting to it. Returns an {@code AtomicDataSource} as it is.
     *
     * @param target usually a pool; if Jakarta's manager commits its connections, also use {@link JakartaTransactions}
     */
    public static AtomicDataSource of(DataSource target) {
        Environment environment = Environment.current();
        AtomicDataSource wrapped = DataSources.of(environment).wrapperOf(target);
        if (wrapped != null) {
            return wrapped.source.belongsTo(environment) ? wrapped : of(wrapped.target);
        }
        AtomicDataSource created = new AtomicDataSource(target, environment);
        created.source.register();
        return created;
    }

    TransactionSource source() {
        return source;
    }

    @Override
    public Connection getConnection() throws SQLException {
        return DirectConnections.areAsked() ? target.getConnection() : source.getConnection();
    }

    @Override
    public Connection getConnection(String user, String password) throws SQLException {
        Opener opener = () -> target.getConnection(user, password);
        return DirectConnections.areAsked() ? opener.open() : source.open(() -> DirectConnections.open(opener));
    }

    @Override
    public @Nullable PrintWriter getLogWriter() throws SQLException {
        return target.getLogWriter();
    }

    @Override
    public void setLogWriter(@Nullable PrintWriter out) throws SQLException {
        target.setLogWriter(out);
    }

    @Override
    public void setLoginTimeout(int seconds) throws SQLException {
        target.setLoginTimeout(seconds);
    }

    @Override
    public int getLoginTimeout() throws SQLException {
        return target.getLoginTimeout();
    }

    @Override
    public Logger getParentLogger() throws SQLFeatureNotSupportedException {
        return target.getParentLogger();
    }

    @Override
    public <T> T unwrap(Class<T> type) throws SQLException {
        return type.isInstance(this)
                ? type.cast(this)
                : type.isInstance(target) ? type.cast(target) : target.unwrap(type);
    }

    @Override
    public boolean isWrapperFor(Class<?> type) throws SQLException {
        return type.isInstance(this) || type.isInstance(target) || target.isWrapperFor(type);
    }

    /** Closes the pool, if it can be closed. */
    @Override
    public void close() throws Exception {
        if (target instanceof AutoCloseable pool) {
            source.retire();
            pool.close();
        }
    }

    @Override
    public String toString() {
        return source.toString();
    }
}
