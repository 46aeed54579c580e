package dev.reknit.jdbc.connection;

import dev.reknit.jdbc.sql.SqlAdvice;
import dev.reknit.runtime.store.IoThread;
import dev.reknit.runtime.time.SystemTime;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Provides connections within a deadline. Neither drivers nor pools accept a deadline, so background threads open the
 * connections, and a caller takes the first connection that is opened or returned. The background threads also have the
 * advantage that they belong to no transaction of the application.
 *
 * <p>If the server has reached its limit of connections, callers wait as for an exhausted pool. Unused connections are
 * closed, so that other processes can have them. Thread-safe.
 */
public final class Connections implements AutoCloseable {
    private static final int MAX_OPEN = 8;

    /**
     * The maximum number of connections that calls may {@linkplain #hold hold}, if Reknit opens the connections itself.
     */
    private static final int MAX_HELD = 16;

    /** The limit of held connections if the size of the pool is unknown. */
    private static final int MAX_HELD_OF_POOL = 4;

    /**
     * The maximum number of unfinished requests for a connection, which bounds the threads that can be stuck in a
     * driver or pool.
     */
    private static final int MAX_REQUESTS = 64;

    private static final long OVERFLOW_AFTER_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /** The pause between requests while the server is at its limit. */
    private static final long LIMIT_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /** Connections beyond {@link #MIN_IDLE} are closed after one to two such periods without a use. */
    private static final long TRIM_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** One for a call, and one for short operations. */
    private static final int MIN_IDLE = 2;

    private final Callable<Session> source;
    private final @Nullable Callable<Session> overflow;

    /** Null if this instance opens its own connections. */
    final @Nullable DataSource pool;

    private final int maxIdle;
    private final boolean plain;
    private final Semaphore holders;
    private final LockWaits lockWaits = new LockWaits();

    /** The lock that guards all fields below. It is fair, so that a busy journal cannot starve lease renewals. */
    private final ReentrantLock lock = new ReentrantLock(true);

    private final Condition changed = lock.newCondition();
    private final Deque<Session> idle = new ArrayDeque<>();

    /** The deadlines of the unfinished requests for a new connection. */
    private final List<Long> requests = new ArrayList<>();

    /**
     * The number of connections that are running short operations. Connections that calls hold are counted separately,
     * so that they cannot block short operations.
     */
    private int inUse;

    private int held;
    private int waiting;
    private int users = 1;
    private long nextOverflow = System.nanoTime();
    private @Nullable SQLException failure;

    /** The server's answer to the last request, if it was at its limit of connections. */
    private @Nullable SQLException limit;

    private long nextRequest;

    /** The lowest number of idle connections since the next trim was scheduled; -1 if none is. */
    private int fewestIdle = -1;

    private Connections(
            @Nullable DataSource pool,
            Callable<Session> source,
            @Nullable Callable<Session> overflow,
            int maxIdle,
            boolean plain,
            int maxHeld) {
        this.holders = new Semaphore(maxHeld, true);
        this.pool = pool;
        this.source = source;
        this.overflow = overflow;
        this.maxIdle = maxIdle;
        this.plain = plain;
    }

    /** Returns an instance that opens its own connections, and keeps them open. */
    public static Connections own(DriverConnector driver) {
        return new Connections(null, () -> Session.of(driver.connect()), null, MAX_HELD + 1, true, MAX_HELD);
    }

    /** Borrows a connection from the application's pool for each use. */
    public static Connections borrowed(DataSource pool) {
        return of(pool, 0);
    }

    /**
     * Returns an instance that borrows connections from a pool, but keeps one connection in reserve. The reserve is
     * needed because callers may wait for a store or lock while they hold all other connections of the pool.
     */
    public static Connections reserved(DataSource pool) {
        return of(pool, 1);
    }

    private static Connections of(DataSource pool, int maxIdle) {
        boolean hikari = HikariOverflow.supports(pool);
        return new Connections(
                pool,
                () -> Session.of(DirectConnections.open(pool::getConnection)),
                hikari ? () -> HikariOverflow.open(pool) : null,
                maxIdle,
                hikari,
                hikari ? Math.max(1, hikariSize(pool) / 2) : MAX_HELD_OF_POOL);
    }

    private static int hikariSize(DataSource pool) {
        try {
            int size = (int) pool.getClass().getMethod("getMaximumPoolSize").invoke(pool);
            return size > 0 ? size : 2 * MAX_HELD_OF_POOL; // The size is not set until the pool starts.
        } catch (ReflectiveOperationException otherVersion) {
            return 2 * MAX_HELD_OF_POOL;
        }
    }

    /**
     * Returns the permits to hold a connection. The permits are limited so that some connections remain for the bodies
     * of the calls that hold the other connections.
     */
    Semaphore holders() {
        return holders;
    }

    LockWaits lockWaits() {
        return lockWaits;
    }

    /**
     * Like {@link #take}, but holds the connection for the duration of a call, until {@link #release} is called.
     *
     * @param deadlineAtLimit replaces the deadline while the server is at its limit of connections
     */
    Session hold(long deadline, long deadlineAtLimit) throws SQLException {
        return take(true, deadline, deadlineAtLimit);
    }

    void release(Session session, boolean healthy) {
        giveBack(session, healthy, true);
    }

    /** Returns whether the connections are known not to enlist in the transaction of the thread that uses them. */
    boolean arePlain() {
        return plain;
    }

    /**
     * Waits for a connection until a {@link System#nanoTime()} deadline. An interrupt does not end the wait, but the
     * interrupt flag is preserved.
     */
    Session take(long deadline) throws SQLException {
        return take(false, deadline, deadline);
    }

    private Session take(boolean holds, long deadline, long deadlineAtLimit) throws SQLException {
        lock.lock();
        try {
            waiting++;
            if (!isAvailable(holds)) {
                awaitIdle(holds, deadline, deadlineAtLimit);
            }
            held += holds ? 1 : 0;
            inUse += holds ? 0 : 1;
            fewestIdle = Math.min(fewestIdle, idle.size() - 1);
            return idle.pop();
        } finally {
            waiting--;
            lock.unlock();
        }
    }

    /**
     * Returns whether a caller may take an idle connection. Calls leave one of Reknit's own to short operations, because
     * the server may grant no more, and those calls and the leases depend on such operations.
     */
    private boolean isAvailable(boolean holds) {
        boolean leavesOne = holds && maxIdle > 1 && held > 0 && inUse == 0;
        return idle.size() > (leavesOne ? 1 : 0);
    }

    @SuppressWarnings("ReferenceEquality")
    private void awaitIdle(boolean holds, long firstDeadline, long deadlineAtLimit) throws SQLException {
        SQLException earlier = failure;
        long began = System.nanoTime();
        long deadline = firstDeadline;
        long step = Math.min(OVERFLOW_AFTER_NANOS, (deadline - began) / 2);
        boolean interrupted = false;
        try {
            for (long now = began; !isAvailable(holds); now = System.nanoTime()) {
                if (failure != null && failure != earlier) {
                    throw failure;
                }
                if (limit != null && deadlineAtLimit - deadline > 0) {
                    deadline = deadlineAtLimit;
                }
                if (deadline - now <= 0) {
                    throw limit != null
                            ? new SQLTransientConnectionException(limit.getMessage(), limit.getSQLState(), limit)
                            : new SQLTransientConnectionException("no connection within " + (now - began) / 1_000_000
                                    + " ms. Check the server, the network and the size of the pool");
                }
                requestIfNeeded(now, Math.min(deadline - now, firstDeadline - began) + now, now - began >= step);
                try {
                    long _ = changed.awaitNanos(Math.min(step, deadline - now));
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

    private void requestIfNeeded(long now, long deadline, boolean starving) {
        long promising = requests.stream().filter(each -> each - now > 0).count();
        boolean isPausing = limit != null && now - nextRequest < 0;
        if (!isPausing && promising < waiting && inUse + promising < MAX_OPEN && requests.size() < MAX_REQUESTS) {
            nextRequest = now + LIMIT_PAUSE_NANOS;
            request(source, deadline);
        }
        if (overflow != null
                && starving
                && inUse == 0
                && now - nextOverflow >= 0
                && requests.size() < 2 * MAX_REQUESTS) {
            nextOverflow = now + 4 * OVERFLOW_AFTER_NANOS;
            request(overflow, now);
        }
    }

    private void request(Callable<Session> from, long deadline) {
        IoThread.executor().execute(() -> open(from, deadline));
        requests.add(deadline);
    }

    /**
     * Opens a connection. A connection that arrives after its deadline is still used, but a failure after the deadline
     * is ignored as outdated.
     */
    private void open(Callable<Session> from, long deadline) {
        Session opened = null;
        SQLException failed = null;
        try {
            opened = from.call();
        } catch (Exception | LinkageError e) {
            failed = DriverConnector.redacted(
                    e instanceof SQLException sql ? sql : new SQLException(e.toString(), e), List.of());
        }
        boolean kept;
        lock.lock();
        try {
            requests.remove(Long.valueOf(deadline));
            limit = failed != null && SqlAdvice.isConnectionLimit(failed) ? failed : null;
            if (failed != null && limit == null && deadline - System.nanoTime() > 0) {
                failure = failed;
            }
            kept = opened != null && keep(opened);
            changed.signalAll();
        } finally {
            lock.unlock();
        }
        if (opened != null && !kept) {
            opened.close();
        }
    }

    private boolean keep(Session session) {
        boolean kept = idle.size() < Math.max(waiting, users > 0 ? maxIdle - held : 0) && idle.offerFirst(session);
        trimLater();
        return kept;
    }

    private void trimLater() {
        if (fewestIdle < 0 && idle.size() > MIN_IDLE) {
            fewestIdle = idle.size();
            SystemTime.INSTANCE.schedule(TRIM_NANOS, () -> IoThread.executor().execute(this::trim));
        }
    }

    /** Closes the connections that were not needed since the last trim. They are at the end of the stack. */
    private void trim() {
        List<Session> unused = new ArrayList<>();
        lock.lock();
        try {
            while (unused.size() < fewestIdle - MIN_IDLE && idle.size() > MIN_IDLE) {
                unused.add(idle.removeLast());
            }
            fewestIdle = -1;
            trimLater();
        } finally {
            lock.unlock();
        }
        unused.forEach(Session::close);
    }

    /**
     * Accepts a connection back after use. After a failure, the connection is discarded together with all idle
     * connections, because they lead to the same server.
     */
    void giveBack(Session session, boolean healthy) {
        giveBack(session, healthy, false);
    }

    private void giveBack(Session session, boolean healthy, boolean wasHeld) {
        List<Session> discarded = new ArrayList<>();
        lock.lock();
        try {
            held -= wasHeld ? 1 : 0;
            inUse -= wasHeld ? 0 : 1;
            if (!healthy) {
                discarded.addAll(idle);
                idle.clear();
            }
            if (!healthy || !keep(session)) {
                discarded.add(session);
            }
            changed.signalAll();
        } finally {
            lock.unlock();
        }
        for (Session each : discarded) {
            if (!healthy) {
                each.abort();
            }
            each.close();
        }
    }

    /** Registers an additional user of these connections. Each user has to call {@link #close}. */
    public Connections retain() {
        lock.lock();
        try {
            users++;
            return this;
        } finally {
            lock.unlock();
        }
    }

    public boolean isClosed() {
        lock.lock();
        try {
            return users == 0;
        } finally {
            lock.unlock();
        }
    }

    /**
     * Removes a user. Once no user remains, no connections are kept open, but a running call can still release its
     * lock.
     */
    @Override
    public void close() {
        List<Session> discarded = new ArrayList<>();
        lock.lock();
        try {
            if (--users == 0) {
                discarded.addAll(idle);
                idle.clear();
            }
        } finally {
            lock.unlock();
        }
        discarded.forEach(Session::close);
    }

    /** Closes a connection that may be broken. */
    public static void drop(Connection connection) {
        try {
            connection.close();
        } catch (SQLException broken) {
            // The connection is discarded whether or not closing succeeds.
        }
    }
}
