package dev.reknit.jdbc.connection;

import dev.reknit.jdbc.sql.Dialect;
import dev.reknit.jdbc.sql.MySqlSql;
import dev.reknit.jdbc.sql.Sql;
import dev.reknit.jdbc.sql.SqlAdvice;
import dev.reknit.runtime.durable.shared.Semaphores;
import dev.reknit.runtime.store.IoThread;
import dev.reknit.runtime.time.Scheduler.Cancellable;
import dev.reknit.runtime.time.SystemTime;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * A transaction that holds row locks while the application's code runs. The server aborts the transaction once it has
 * been idle for a set time, and a timer keeps it alive while this process is running. A slow call therefore keeps its
 * locks, but a paused process loses them.
 *
 * <p>Any failure rolls the transaction back and releases the connection; the next statement begins a new transaction.
 * Only one thread may use an instance, apart from the timer.
 */
public final class OpenTransaction implements AutoCloseable {
    /** Makes the first statement of a transaction in PostgreSQL independent of the pool's isolation level. */
    public static final String READ_COMMITTED = "set transaction isolation level read committed";

    /**
     * The transaction that holds the current thread's permit. A thread that has a permit does not acquire a second one,
     * because it would hold locks while it waits.
     */
    private static final ThreadLocal<@Nullable OpenTransaction> PERMITTED = new ThreadLocal<>();

    private final Database database;
    private final Connections connections;
    private final long idleMillis;

    /** Guards the fields below, and the connection. */
    private final ReentrantLock lock = new ReentrantLock();

    private @Nullable Session session;
    private @Nullable Cancellable heartbeat;

    OpenTransaction(Database database, Connections connections, long idleMillis) {
        this.database = database;
        this.connections = connections;
        this.idleMillis = idleMillis;
    }

    /** Waits until this thread may hold a connection. Returns false on a timeout. Preserves the interrupt flag. */
    public boolean awaitPermit(long nanos) {
        if (PERMITTED.get() == null && Semaphores.await(connections.holders(), nanos)) {
            PERMITTED.set(this);
        }
        return PERMITTED.get() != null;
    }

    /** Returns whether a transaction is running, as far as this process knows. */
    public boolean isOpen() {
        lock.lock();
        try {
            return session != null;
        } finally {
            lock.unlock();
        }
    }

    /**
     * Runs statements in the transaction.
     *
     * @param begins whether to begin a transaction; otherwise one has to be open
     * @param waitMillis how long the statements may take beyond the usual deadline of an attempt
     */
    public <T extends @Nullable Object> T run(boolean begins, long waitMillis, Database.Work<T> work)
            throws SQLException {
        try {
            return database.runsOnCaller()
                    ? runLocked(begins, waitMillis, work)
                    : IoThread.call(() -> runLocked(begins, waitMillis, work));
        } catch (IOException e) {
            throw e.getCause() instanceof SQLException sql ? sql : new SQLException(e.getMessage(), e);
        }
    }

    private <T extends @Nullable Object> T runLocked(boolean begins, long waitMillis, Database.Work<T> work)
            throws IOException {
        lock.lock();
        try {
            if (begins && session == null) {
                long now = System.nanoTime();
                session =
                        connections.hold(now + nanos(0), now + TimeUnit.MILLISECONDS.toNanos(database.timeoutMillis()));
                keepAliveLater();
            } else if (session == null) {
                throw new SQLTransientConnectionException("the connection was lost during the call", "08006");
            }
            return attempt(session, begins, nanos(waitMillis), work);
        } catch (SQLException e) {
            throw new IOException(e);
        } finally {
            lock.unlock();
        }
    }

    private long nanos(long waitMillis) {
        return TimeUnit.MILLISECONDS.toNanos(database.attemptMillis() + waitMillis);
    }

    private <T extends @Nullable Object> T attempt(Session used, boolean begins, long nanos, Database.Work<T> work)
            throws SQLException, IOException {
        long deadline = System.nanoTime() + nanos;
        // The network timeout covers neither a blocked write nor the sum of several statements.
        AtomicBoolean over = new AtomicBoolean();
        Cancellable watchdog = SystemTime.INSTANCE.schedule(nanos, () -> {
            if (!over.getAndSet(true)) {
                used.abort();
            }
        });
        try {
            Connection connection = begins ? begin(used, nanos) : used.within(nanos);
            return work.run(connections.lockWaits().limitStatements(connection, used.dialect(), deadline), false);
        } catch (SQLException | IOException | RuntimeException | Error failure) {
            connections.lockWaits().failed(failure, deadline);
            end(failure instanceof SQLException sql
                    && (SqlAdvice.isLockTimeout(sql) || SqlAdvice.leavesConnectionUsable(sql)));
            throw failure;
        } finally {
            watchdog.cancel();
            if (over.getAndSet(true)) {
                end(false);
            }
        }
    }

    /**
     * Prepares the connection for a new transaction. PostgreSQL needs no statement here, because the first locking
     * statement sets the transaction's options, and fails on a standby.
     */
    private Connection begin(Session used, long nanos) throws SQLException {
        Connection connection = used.begin(nanos, used.dialect() == Dialect.MYSQL);
        if (used.dialect() == Dialect.MYSQL) {
            long seconds = (idleMillis + 999) / 1_000;
            Sql.execute(connection, MySqlSql.limitIdleTime(seconds));
        }
        connection.setAutoCommit(false);
        if (used.dialect() == Dialect.MYSQL) {
            Sql.execute(connection, READ_COMMITTED);
        }
        return connection;
    }

    private void keepAliveLater() {
        long pause = TimeUnit.MILLISECONDS.toNanos(idleMillis) / 3;
        Session kept = session;
        heartbeat = database.environment().scheduler().schedule(pause, () -> keepAlive(kept));
    }

    /**
     * Sends a keep-alive query. It first waits for any running statement, such as a statement that is waiting for a
     * lock.
     */
    private void keepAlive(@Nullable Session kept) {
        IoThread.executor().execute(() -> {
            lock.lock();
            try {
                if (kept != null && kept == session) {
                    attempt(kept, false, nanos(0), (connection, again) -> Sql.number(connection, "select 1"));
                    keepAliveLater();
                }
            } catch (SQLException | IOException lost) {
                // The next statement of the call reports the failure.
            } finally {
                lock.unlock();
            }
        });
    }

    /** Rolls back whatever is not committed, and releases the connection. Does not throw. */
    public void rollBack() {
        try {
            if (isOpen()) {
                boolean _ = database.runsOnCaller() ? end(true) : IoThread.call(() -> end(true));
            }
        } catch (IOException impossible) {
            throw new AssertionError(impossible);
        }
    }

    /** Ends the transaction and releases its connection. Returns whether the connection is still usable. */
    private boolean end(boolean isUsable) {
        lock.lock();
        try {
            Session used = session;
            session = null;
            if (heartbeat != null) {
                heartbeat.cancel();
            }
            boolean healthy = used != null && isUsable && reset(used);
            if (used != null) {
                connections.release(used, healthy);
            }
            return healthy;
        } finally {
            lock.unlock();
        }
    }

    private boolean reset(Session used) {
        try {
            Connection connection = used.within(nanos(0));
            used.dialect().end(connection, /* commits= */ false);
            connection.setAutoCommit(true);
            used.dialect().limitIdleTime(connection, false);
            return true;
        } catch (SQLException | RuntimeException broken) {
            return false;
        }
    }

    /** Rolls back, and returns the permit. */
    @Override
    public void close() {
        try {
            rollBack();
        } finally {
            if (PERMITTED.get() == this) {
                PERMITTED.remove();
                connections.holders().release();
            }
        }
    }
}
