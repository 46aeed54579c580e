package dev.reknit.jdbc.connection;

import dev.reknit.jdbc.sql.DatabaseNames;
import dev.reknit.jdbc.sql.Dialect;
import dev.reknit.jdbc.sql.JdbcSettings;
import dev.reknit.jdbc.sql.SqlAdvice;
import dev.reknit.jdbc.sql.Table;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.event.StoreCode;
import dev.reknit.runtime.store.IoThread;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.runtime.time.Clock;
import dev.reknit.runtime.time.Scheduler.Cancellable;
import dev.reknit.runtime.time.Simulation;
import dev.reknit.runtime.time.SystemTime;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Runs transactions within a timeout, and retries them on a new connection after a transient failure. A failed attempt
 * may have committed, so all work must be idempotent.
 *
 * <p>Each attempt has a deadline well within the timeout, so that a silent connection does not use all of it. The limit
 * doubles when a statement exceeds it, so that slow work still finishes. Thread-safe; interrupts are preserved but
 * ignored.
 */
public final class Database implements AutoCloseable {
    private static final long FIRST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long LONGEST_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long REPORT_AFTER_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /** The minimum timeout of the first connection, which leaves time for loading the driver. */
    private static final long FIRST_CONTACT_MILLIS = 10_000;

    private static final long LONGEST_FIRST_ATTEMPT_MILLIS = 2_500;

    private final Server server;
    private final long timeoutMillis;
    private final long attemptMillis;
    private final AtomicBoolean closed = new AtomicBoolean();

    /** A transaction, or a part of it. */
    @FunctionalInterface
    public interface Work<T extends @Nullable Object> {
        /**
         * Runs the statements.
         *
         * @param again whether an earlier attempt may have committed
         */
        T run(Connection connection, boolean again) throws SQLException, IOException;
    }

    /** The state that all views of a database share. */
    private static final class Server {
        final Connections connections;
        final Environment environment = Environment.current();
        final boolean mayCreate;
        final Set<Table> present = ConcurrentHashMap.newKeySet();
        volatile @Nullable String place;
        volatile @Nullable Dialect dialect;
        volatile @Nullable String now;
        volatile boolean needsPrimary = true;

        Server(Connections connections, @Nullable String place, @Nullable ClassLoader loader) {
            this.connections = connections;
            this.place = place;
            this.mayCreate = JdbcSettings.of(environment, loader).createsTables();
        }
    }

    private Database(Server server, long timeoutMillis, long attemptMillis) {
        this.server = server;
        this.timeoutMillis = timeoutMillis;
        this.attemptMillis = attemptMillis;
    }

    /**
     * Creates a database that connects at its first use.
     *
     * @param place for messages; null to ask the driver
     * @param loader whose configuration applies
     */
    public static Database of(
            Connections connections, @Nullable String place, long timeoutMillis, @Nullable ClassLoader loader) {
        return new Database(new Server(connections, place, loader), 0, LONGEST_FIRST_ATTEMPT_MILLIS)
                .within(timeoutMillis);
    }

    /**
     * Connects now, so that a wrong address or an unsupported database fails early.
     *
     * @throws StoreException if that fails; this database is then closed
     */
    public Database connect() {
        try {
            new Database(
                            server,
                            Math.max(timeoutMillis, FIRST_CONTACT_MILLIS),
                            Math.max(timeoutMillis, FIRST_CONTACT_MILLIS))
                    .run(Mode.CONNECT, (connection, again) -> true);
            return this;
        } catch (IOException e) {
            close();
            throw new StoreException("Cannot connect to " + this + ": " + e.getMessage() + ".", e.getCause());
        }
    }

    /** Returns a view with a different timeout. Close either the view or this object, but not both. */
    public Database within(long millis) {
        return new Database(server, millis, Math.min(attemptMillis, millis / 3));
    }

    /** Returns a view whose first attempt is short enough that a second attempt can still renew a lease in time. */
    public Database forLease(long leaseMillis) {
        return new Database(server, timeoutMillis, Math.min(attemptMillis, leaseMillis / 4));
    }

    /** Returns a view that makes a single attempt. */
    public Database once(long millis) {
        return new Database(server, millis, millis);
    }

    /** Returns a view that keeps the connections open until it is closed too. */
    public Database retain() {
        server.connections.retain();
        return new Database(server, timeoutMillis, attemptMillis);
    }

    /** Accepts standby servers from now on. Intended for read-only use. */
    public Database allowingStandby() {
        server.needsPrimary = false;
        return this;
    }

    /** Replaces the server's clock by an expression, for tests. */
    public Database withNow(String expression) {
        server.now = expression;
        return this;
    }

    /** Returns the dialect, which is known inside any {@link Work} and afterwards. */
    public Dialect dialect() {
        return Objects.requireNonNull(server.dialect);
    }

    /** Returns an expression for the server's time in ms since 1970. */
    public String now() {
        String replaced = server.now;
        return replaced != null ? replaced : dialect().now();
    }

    public long timeoutMillis() {
        return timeoutMillis;
    }

    /** Returns whether the connections come from the given pool. */
    public boolean borrowsFrom(DataSource pool) {
        return server.connections.pool == pool;
    }

    /** Returns a data source with these connections; null if they come from a pool of the application. */
    public @Nullable StorePool ownPool() {
        return server.connections.pool == null ? new StorePool(this, server.connections) : null;
    }

    public long attemptMillis() {
        return attemptMillis;
    }

    public Environment environment() {
        return server.environment;
    }

    /** Creates any of the given tables that are missing, if the configuration allows it. */
    public void require(Table... tables) throws IOException {
        for (Table each : tables) {
            if (!server.present.contains(each)) {
                execute((connection, again) -> {
                    require(connection, each);
                    return true;
                });
            }
        }
    }

    /** As the other {@code require}, for use inside {@link #execute}. */
    public void require(Connection connection, Table table) throws SQLException {
        if (!server.present.contains(table)) {
            if (!table.exists(connection)) {
                table.create(connection, server.mayCreate);
            }
            server.present.add(table);
        }
    }

    /** Returns whether Reknit may change the schema. */
    public boolean mayCreate() {
        return server.mayCreate;
    }

    public boolean has(Table table) throws IOException {
        return execute((connection, again) -> table.exists(connection));
    }

    /**
     * Runs a transaction.
     *
     * @throws IOException if the database has failed, in which case the last {@link SQLException} is the cause and the
     *     outcome is unknown; or if the work throws it, in which case the transaction is rolled back
     */
    public <T extends @Nullable Object> T transact(Work<T> work) throws IOException {
        return run(Mode.TRANSACTION, work);
    }

    /**
     * Like {@link #transact}, but runs the statements in auto-commit mode, in which a paused process holds no row
     * locks. The work must not use JDBC batches.
     */
    public <T extends @Nullable Object> T execute(Work<T> work) throws IOException {
        return run(Mode.AUTO_COMMIT, work);
    }

    /**
     * As {@link #execute}, for a query that rejects a PostgreSQL standby itself. A borrowed connection then needs no
     * statement besides that query.
     */
    public <T extends @Nullable Object> T query(Work<T> work) throws IOException {
        return run(Mode.QUERY, work);
    }

    /**
     * Returns a transaction that stays open while the application runs. It connects at its first statement.
     *
     * @param idleMillis the time after which the server ends it, if this process is paused or cut off
     */
    public OpenTransaction open(long idleMillis) {
        return new OpenTransaction(this, server.connections, idleMillis);
    }

    private enum Mode {
        CONNECT,
        QUERY,
        AUTO_COMMIT,
        TRANSACTION
    }

    private <T extends @Nullable Object> T run(Mode mode, Work<T> work) throws IOException {
        return runsOnCaller() ? retry(mode, work) : IoThread.call(() -> retry(mode, work));
    }

    /**
     * Returns whether statements may run on the caller's thread. H2 never runs on a thread of the application, because
     * an interrupt would close the files of an embedded H2.
     */
    boolean runsOnCaller() {
        return server.connections.arePlain() && server.dialect != null && server.dialect != Dialect.H2;
    }

    private <T extends @Nullable Object> T retry(Mode mode, Work<T> work) throws IOException {
        // While workflows run in virtual time, a pause must neither move that time nor wait for it.
        Clock clock = environment()
                        .clock()
                        .simulation()
                        .filter(Simulation::hasSources)
                        .isPresent()
                ? SystemTime.INSTANCE
                : environment().clock();
        long timeout = TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
        long limit = TimeUnit.MILLISECONDS.toNanos(attemptMillis);
        long elapsed = 0;
        long pause = 0;
        boolean reported = false;
        boolean interrupted = Thread.interrupted();
        try {
            while (true) {
                long began = System.nanoTime();
                try {
                    return attempt(mode, work, pause > 0, began + Math.min(limit, timeout - elapsed));
                } catch (SQLException e) {
                    pause = Math.min(
                            Math.min(LONGEST_PAUSE_NANOS, timeout / 10), Math.max(FIRST_PAUSE_NANOS, 2 * pause));
                    elapsed += System.nanoTime() - began + pause;
                    if (!SqlAdvice.isPassing(e) || attemptMillis == timeoutMillis || elapsed + pause / 2 >= timeout) {
                        throw failed(e);
                    }
                    limit = e instanceof SQLTimeoutException ? Math.min(timeout, 2 * limit) : limit;
                    if (!reported && elapsed >= REPORT_AFTER_NANOS && !SqlAdvice.isLostRace(e)) {
                        reported = true;
                        environment().publish(StoreCode.DATABASE_RETRYING.at(this, SqlAdvice.on(e), e));
                    }
                }
                try {
                    clock.sleep(pause);
                } catch (InterruptedException e) {
                    interrupted = true;
                }
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private IOException failed(SQLException cause) {
        if (SqlAdvice.isTableMissing(cause)) {
            server.present.clear();
        }
        return new IOException(SqlAdvice.on(cause), cause);
    }

    private <T extends @Nullable Object> T attempt(Mode mode, Work<T> work, boolean again, long deadline)
            throws SQLException, IOException {
        Session session = server.connections.take(deadline);
        long left = deadline - System.nanoTime();
        // The network timeout covers neither a blocked write nor the sum of several statements.
        AtomicBoolean over = new AtomicBoolean();
        Cancellable watchdog = SystemTime.INSTANCE.schedule(left, () -> {
            if (!over.getAndSet(true)) {
                session.abort();
            }
        });
        boolean healthy = false;
        try {
            server.dialect = session.dialect();
            boolean checksItself = mode == Mode.QUERY && server.dialect == Dialect.POSTGRESQL;
            Connection connection = session.begin(left, server.needsPrimary && mode != Mode.CONNECT && !checksItself);
            if (server.place == null) {
                server.place = DatabaseNames.of(
                        Objects.requireNonNullElse(connection.getMetaData().getURL(), toString()));
            }
            T result = mode == Mode.TRANSACTION
                    ? inTransaction(connection, work, again, deadline)
                    : work.run(server.connections.lockWaits().limitStatements(connection, dialect(), deadline), again);
            healthy = true;
            return result;
        } catch (IOException ofTheWork) {
            healthy = true;
            throw ofTheWork;
        } catch (SQLException | RuntimeException e) {
            server.connections.lockWaits().failed(e, deadline);
            if (deadline - System.nanoTime() <= 0) {
                throw new SQLTimeoutException(
                        "no answer within " + left / 1_000_000 + " ms. Check the server and the network", e);
            }
            healthy = e instanceof SQLException sql && SqlAdvice.leavesConnectionUsable(sql);
            if (e instanceof SQLException sql && LockWaits.hasUsedUpAttempt(sql, deadline)) {
                // Callers see a timeout, whether the server or the deadline has ended the wait.
                throw new SQLTimeoutException(sql.getMessage(), sql.getSQLState(), sql);
            }
            throw e;
        } finally {
            watchdog.cancel();
            server.connections.giveBack(session, !over.getAndSet(true) && healthy);
        }
    }

    private <T extends @Nullable Object> T inTransaction(
            Connection connection, Work<T> work, boolean again, long deadline) throws SQLException, IOException {
        dialect().limitIdleTime(connection, true);
        connection.setAutoCommit(false);
        T result;
        try {
            server.connections.lockWaits().limitTransaction(connection, dialect(), deadline);
            result = work.run(connection, again);
            dialect().end(connection, /* commits= */ true);
        } catch (SQLException | IOException e) {
            if (!(e instanceof SQLException sql) || SqlAdvice.leavesConnectionUsable(sql)) {
                dialect().end(connection, /* commits= */ false);
                endTransaction(connection);
            }
            throw e;
        }
        endTransaction(connection);
        return result;
    }

    private void endTransaction(Connection connection) throws SQLException {
        connection.setAutoCommit(true);
        dialect().limitIdleTime(connection, false);
    }

    @Override
    public void close() {
        if (!closed.getAndSet(true)) {
            server.connections.close();
        }
    }

    @Override
    public String toString() {
        return Objects.requireNonNullElse(server.place, "the application's data source");
    }
}
