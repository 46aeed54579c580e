package dev.reknit.jdbc;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.atomic.Decider;
import dev.reknit.runtime.atomic.Deciders;
import dev.reknit.runtime.atomic.OuterTransaction;
import dev.reknit.runtime.lock.LeaseRegistry;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.runtime.time.Clock;
import java.io.IOException;
import java.io.PrintWriter;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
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
 * <p>Every connection takes part, whether plain JDBC, Spring or an object-relational mapper asks for it. A
 * {@link dev.reknit.Locked} method that is called inside one of its transactions holds the lock until that ends.
 * Supports PostgreSQL, MariaDB, MySQL and H2; see {@code docs/transactions.md}. Thread-safe.
 */
public final class AtomicDataSource implements DataSource, AutoCloseable {
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private final DataSource target;
    private final DecisionTables tables;
    private final Deciders deciders;
    private final DataSources registry;
    private final int commitTimeoutMillis;
    private final Map<String, Decisions> searched = new ConcurrentHashMap<>();
    private final @Nullable SpringConnections spring = SpringConnections.find();

    /** Connections on which a thread has begun a transaction by itself, the latest first. */
    private final ThreadLocal<Deque<JoinedConnection>> begun = ThreadLocal.withInitial(ArrayDeque::new);

    /** Whether connections come with auto-commit off. */
    private volatile boolean beginsTransactions;

    private volatile @Nullable Coordinator coordinator;

    private AtomicDataSource(DataSource target, Environment environment) {
        JdbcSettings settings =
                JdbcSettings.of(environment, Thread.currentThread().getContextClassLoader());
        this.target = target;
        this.deciders = Deciders.of(environment);
        this.registry = DataSources.of(environment);
        this.commitTimeoutMillis = settings.commitTimeoutMillis();
        this.tables = new DecisionTables(this, settings.createsTables());
    }

    /**
     * Wraps a data source, without connecting to it. Returns an {@code AtomicDataSource} as it is.
     *
     * @param target usually a pool; if Jakarta's manager commits its connections, also use {@link JakartaTransactions}
     */
    public static AtomicDataSource of(DataSource target) {
        Environment environment = Environment.current();
        if (target instanceof AtomicDataSource wrapped) {
            return wrapped.deciders == Deciders.of(environment) ? wrapped : of(wrapped.target);
        }
        AtomicDataSource created = new AtomicDataSource(target, environment);
        created.deciders.add(created.new Transactions());
        LeaseRegistry.of(environment).watch(created::atEnd);
        created.registry.atomic.add(0, created);
        return created;
    }

    private boolean atEnd(Runnable task) {
        Coordinator manager = coordinator;
        return (manager != null && manager.atEnd(task)) || begun.get().stream().anyMatch(each -> each.atEnd(task));
    }

    /** The runtime's view. */
    private final class Transactions implements Deciders.Source {
        @Override
        public @Nullable OuterTransaction current() {
            Coordinator manager = coordinator;
            OuterTransaction managed = manager == null ? null : manager.current();
            if (managed != null) {
                return managed;
            }
            Deque<JoinedConnection> own = begun.get();
            if (own.isEmpty() && spring != null) {
                spring.take(AtomicDataSource.this);
            }
            while (!own.isEmpty() && !own.peek().isInTransaction()) {
                own.pop(); // Another thread has closed it.
            }
            JoinedConnection latest = own.peek();
            try {
                return latest == null ? null : latest.begunTransaction();
            } catch (SQLException broken) {
                throw new StoreException(
                        "An atomic method was not called, because it cannot join the surrounding transaction: "
                                + broken.getMessage() + ". If the connection is broken, close it and begin again.",
                        broken);
            }
        }

        @Override
        public @Nullable Decider find(String name) {
            Decisions found = searched.get(name);
            if (found == null) {
                found = Decisions.search(target, name, commitTimeoutMillis);
                if (found != null) {
                    searched.put(name, found);
                }
            }
            return found;
        }
    }

    /** Asks on another connection whether a unit has committed. */
    boolean isKept(String database, UUID unit) {
        Clock clock = Environment.current().clock();
        long deadline = clock.nanoTime() + TimeUnit.MILLISECONDS.toNanos(commitTimeoutMillis);
        while (true) {
            try {
                return Objects.requireNonNull(deciders.find(database)).isKept(unit);
            } catch (StoreException unreachable) {
                if (deadline - clock.nanoTime() <= PAUSE_NANOS) {
                    throw unreachable;
                }
                try {
                    clock.sleep(PAUSE_NANOS);
                } catch (InterruptedException stop) {
                    Thread.currentThread().interrupt();
                    throw unreachable;
                }
            }
        }
    }

    /** As {@link SpringConnections#watchCompletion}. */
    @Nullable
    BooleanSupplier watchCompletion() {
        return spring == null ? null : spring.watchCompletion();
    }

    boolean isOneOfSeveral() {
        return deciders.size() > 1;
    }

    NetworkDeadline deadline(Connection connection) {
        return NetworkDeadline.on(connection, commitTimeoutMillis);
    }

    <T> T bounded(Connection connection, Sql.Work<T> work) throws SQLException {
        try (NetworkDeadline deadline = deadline(connection)) {
            return work.run(connection);
        }
    }

    /** Runs work on a second connection, outside of the transaction of this thread. */
    <T> T outside(Sql.Work<T> work) throws SQLException {
        Coordinator manager = coordinator;
        if (manager != null) {
            return manager.outside(work);
        }
        if (HikariOverflow.supports(target)) { // It has no tenants, and this works even if it is exhausted.
            try (Database database = Decisions.borrow(target, commitTimeoutMillis)) {
                return database.execute((connection, again) -> work.run(connection));
            } catch (IOException failure) {
                throw new SQLException(failure.getMessage(), failure);
            }
        }
        try (Connection connection = target.getConnection()) {
            return work.run(connection);
        }
    }

    synchronized void coordinatedBy(Coordinator manager) {
        if (coordinator != null) {
            throw new IllegalStateException(
                    this + " has a transaction manager already. Create its JakartaTransactions once");
        }
        coordinator = manager;
    }

    DataSource target() {
        return target;
    }

    DecisionTables tables() {
        return tables;
    }

    boolean beginsTransactions() {
        return beginsTransactions;
    }

    /** Inspects a new connection of the pool, and returns its auto-commit mode. Closes it if that fails. */
    boolean opened(Connection connection) throws SQLException {
        try {
            boolean autoCommit = connection.getAutoCommit();
            beginsTransactions = !autoCommit;
            tables.prepareIfWanted(connection);
            return autoCommit;
        } catch (SQLException broken) {
            Connections.drop(connection);
            throw broken;
        }
    }

    /** This thread has begun a transaction. */
    void begun(JoinedConnection by) {
        begun.get().push(by);
    }

    /** It has ended it, and will not begin another one. */
    void ended(JoinedConnection by) {
        begun.get().remove(by);
    }

    @Override
    public Connection getConnection() throws SQLException {
        return open(target::getConnection);
    }

    @Override
    public Connection getConnection(String user, String password) throws SQLException {
        return open(() -> target.getConnection(user, password));
    }

    private Connection open(JoinedConnection.Opener opener) throws SQLException {
        Coordinator manager = coordinator;
        Connection managed = manager == null ? null : manager.connection(opener);
        return managed != null ? managed : JoinedConnection.open(this, opener);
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
            registry.retire(this);
            pool.close();
        }
    }

    @Override
    public String toString() {
        return "AtomicDataSource[" + Places.of(target.toString()) + "]";
    }
}
