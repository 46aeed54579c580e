package dev.reknit.jdbc.transaction;

import dev.reknit.jdbc.connection.Connections;
import dev.reknit.jdbc.connection.DirectConnections.Opener;
import dev.reknit.jdbc.connection.HikariOverflow;
import dev.reknit.jdbc.connection.StorePool;
import dev.reknit.runtime.atomic.AtomicUnit;
import dev.reknit.runtime.event.Site;
import dev.reknit.runtime.internal.Unloading;
import dev.reknit.runtime.state.PoolOrder;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Takes the connections of one data source before the object locks, as {@link PoolOrder} requires.
 *
 * <p>An atomic method reserves a connection, unless an earlier call of it has returned and no call has ever asked for a
 * connection. Without this exception, calls that change only objects would wait whenever the database is slow or down.
 * If such a method does ask later, it gets the next free connection, or an extra connection if a HikariCP pool is
 * exhausted, and it reserves a connection from then on. A data source that is not
 * {@linkplain TransactionSource#isPrimary primary} is reserved only by the methods that have used it.
 *
 * <p>The call uses the reserved connection only if the pool is known not to route. Any other data source may depend on
 * a tenant that the method selects itself, so the reservation is exchanged for a new connection. Thread-safe.
 */
final class ConnectionOrder implements PoolOrder.Pool {
    /**
     * The pool classes whose connections do not depend on the state of the thread. Subclasses are excluded, because
     * they may behave differently.
     */
    private static final Set<String> PLAIN_POOLS =
            Set.of("com.zaxxer.hikari.HikariDataSource", "io.agroal.pool.DataSource");

    /** Data sources that connect for each request, and so are never exhausted. */
    private static final List<String> UNPOOLED = List.of(
            "org.postgresql.ds.PGSimpleDataSource",
            "org.h2.jdbcx.JdbcDataSource",
            "org.mariadb.jdbc.MariaDbDataSource",
            "com.mysql.cj.jdbc.MysqlDataSource",
            "org.springframework.jdbc.datasource.DriverManagerDataSource",
            "org.springframework.jdbc.datasource.SimpleDriverDataSource");

    private final TransactionSource source;
    private final DataSource pool;
    private final boolean isPlain;
    private final boolean isPooled;
    private final Set<Site> users = ConcurrentHashMap.newKeySet();
    private final ThreadLocal<Holdings> holdings = Unloading.threadLocal(Holdings::new);
    private final PoolPriority priority = new PoolPriority();
    private final Semaphore overflow = new Semaphore(1);

    /** The connections of the pool that one thread holds. */
    private static final class Holdings {
        /** The number of open connections that the thread has opened. Any thread may close them. */
        final AtomicInteger open = new AtomicInteger();

        @Nullable
        Connection reserved;

        /**
         * The failure of the reservation, kept so that the call does not wait for a second timeout while it holds
         * locks.
         */
        @Nullable
        SQLException failure;

        void release() {
            Connection unused = reserved;
            reserved = null;
            failure = null;
            if (unused != null) {
                Connections.drop(unused);
            }
        }
    }

    ConnectionOrder(TransactionSource source, DataSource pool) {
        this.source = source;
        this.pool = pool;
        this.isPlain = PLAIN_POOLS.contains(pool.getClass().getName());
        this.isPooled = !(pool instanceof StorePool)
                && !UNPOOLED.contains(pool.getClass().getName());
    }

    @Override
    public @Nullable Runnable reserve(Site method, PoolOrder.Call call) {
        boolean isUser = users.contains(method);
        if (!isPooled || !(isUser || (call == PoolOrder.Call.FIRST_ATOMIC && source.isPrimary()))) {
            return null;
        }
        Holdings own = holdings.get();
        if (own.open.get() > 0) {
            return null; // A second connection could exhaust the pool by itself.
        }
        try {
            Coordinator manager = source.coordinator();
            Runnable enlisted = manager == null ? null : manager.reserve(source, call != PoolOrder.Call.OTHER, isUser);
            if (enlisted != null) {
                return enlisted;
            }
            priority.awaitDeferred();
            own.reserved = priority.withoutLocks(source::borrow);
        } catch (SQLException unavailable) {
            own.failure = isPlain ? unavailable : null;
        } catch (RuntimeException noTenant) {
            return null; // The method may select one, or need no connection.
        }
        return own::release;
    }

    /** Records that the running call needs this data source. Returns false outside of calls. */
    boolean noteUse() {
        Site method = PoolOrder.noteUse();
        AtomicUnit unit = method == null ? AtomicUnit.current() : null;
        if (unit != null) {
            method = unit.site(); // A shared store asks while it locks the arguments, before the scope is open.
        }
        if (method != null && !users.contains(method)) {
            users.add(method);
        }
        return method != null;
    }

    /**
     * Opens a connection that no transaction manager enlists.
     *
     * @param opener null for the pool's default user
     */
    Connection open(@Nullable Opener opener) throws SQLException {
        Opener request = opener == null ? source::borrow : opener;
        if (!isPooled) {
            return request.open();
        }
        if (!noteUse()) {
            return priority.withoutLocks(request);
        }
        Holdings own = holdings.get();
        Connection reserved = own.reserved;
        SQLException failure = own.failure;
        if (opener == null && failure != null) {
            own.failure = null;
            throw failure;
        }
        if (opener == null && isPlain && reserved != null) {
            own.reserved = null;
            return reserved;
        }
        boolean mayOverflow = opener == null && own.open.get() == 0 && HikariOverflow.supports(pool);
        return priority.withLocks(() -> {
            own.release();
            return mayOverflow ? HikariOverflow.borrowOrOpen(pool, overflow) : request.open();
        });
    }

    /** Returns this thread's reservation to the pool, if it has one. */
    void release() {
        holdings.get().release();
    }

    /**
     * Counts a connection that this thread has opened. The caller decrements the returned counter when the connection
     * is closed.
     */
    AtomicInteger opened() {
        AtomicInteger open = holdings.get().open;
        open.incrementAndGet();
        return open;
    }
}
