package dev.reknit.jdbc.connection;

import dev.reknit.runtime.store.IoThread;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Opens an extra connection when a HikariCP pool is exhausted, with the pool's current settings and credentials. The
 * threads that hold the pool's connections may all be waiting for a lock or a store, so the lock or store must not wait
 * for those connections. Uses reflection, because HikariCP is optional.
 */
public final class HikariOverflow {
    private static final String POOL = "com.zaxxer.hikari.HikariDataSource";
    private static final long TIMEOUT_MILLIS = 250;

    private HikariOverflow() {}

    /**
     * Returns whether a data source is a HikariCP pool. Subclasses and wrappers are not supported, because they may
     * redirect connections.
     */
    public static boolean supports(DataSource pool) {
        return pool.getClass().getName().equals(POOL);
    }

    static Session open(DataSource pool) throws Exception {
        DataSource copy = copy(pool);
        try {
            return Session.of(copy.getConnection()).closing((AutoCloseable) copy);
        } catch (SQLException | RuntimeException e) {
            ((AutoCloseable) copy).close();
            throw e;
        }
    }

    private static DataSource copy(DataSource pool) throws ReflectiveOperationException {
        Class<?> type = pool.getClass();
        DataSource copy = (DataSource) type.getConstructor().newInstance();
        type.getMethod("copyStateTo", type.getSuperclass()).invoke(pool, copy);
        type.getMethod("setPoolName", String.class).invoke(copy, "reknit-overflow");
        type.getMethod("setMaximumPoolSize", int.class).invoke(copy, 1);
        type.getMethod("setMinimumIdle", int.class).invoke(copy, 1);
        type.getMethod("setLeakDetectionThreshold", long.class).invoke(copy, 0);
        type.getMethod("setRegisterMbeans", boolean.class).invoke(copy, false);
        return copy;
    }

    /**
     * Borrows a connection for a thread of the application. If the pool stays exhausted, opens an extra connection
     * outside the pool.
     *
     * @param permits limits the number of extra connections
     */
    public static Connection borrowOrOpen(DataSource pool, Semaphore permits) throws SQLException {
        CompletableFuture<Connection> borrowed = new CompletableFuture<>();
        IoThread.executor().execute(() -> borrow(pool, borrowed));
        try {
            while (true) {
                try {
                    return borrowed.get(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
                } catch (TimeoutException waiting) {
                    if (isExhausted(pool) && permits.tryAcquire()) {
                        abandon(borrowed);
                        return openExtra(pool, permits);
                    }
                }
            }
        } catch (InterruptedException stop) {
            abandon(borrowed);
            Thread.currentThread().interrupt();
            throw new SQLException("Interrupted while waiting for a connection", stop);
        } catch (ExecutionException failed) {
            if (failed.getCause() instanceof RuntimeException unchecked) {
                throw unchecked;
            }
            throw failed.getCause() instanceof SQLException sql ? sql : new SQLException(failed.getCause());
        }
    }

    private static void borrow(DataSource pool, CompletableFuture<Connection> result) {
        try {
            result.complete(pool.getConnection());
        } catch (Throwable failure) {
            result.completeExceptionally(failure);
        }
    }

    private static void abandon(CompletableFuture<Connection> borrowed) {
        var _ = borrowed.thenAccept(Connections::drop);
    }

    /**
     * Returns whether all connections of a pool are in use. Returns false while the pool is starting, or cannot reach
     * its database.
     */
    private static boolean isExhausted(DataSource pool) {
        try {
            Method bean = pool.getClass().getMethod("getHikariPoolMXBean");
            Object running = bean.invoke(pool);
            return running != null
                    && (int) bean.getReturnType()
                                    .getMethod("getActiveConnections")
                                    .invoke(running)
                            >= (int) pool.getClass()
                                    .getMethod("getMaximumPoolSize")
                                    .invoke(pool);
        } catch (ReflectiveOperationException otherVersion) {
            return false;
        }
    }

    /** Returns a connection that closes its own pool, and then releases its permit. */
    private static Connection openExtra(DataSource pool, Semaphore permits) throws SQLException {
        AtomicReference<@Nullable AutoCloseable> resources = new AtomicReference<>(permits::release);
        try {
            DataSource copy = copy(pool);
            resources.set(() -> {
                permits.release();
                ((AutoCloseable) copy).close();
            });
            Connection extra = copy.getConnection();
            return (Connection) Proxy.newProxyInstance(
                    Connection.class.getClassLoader(), new Class<?>[] {Connection.class}, (self, method, given) -> {
                        try {
                            return method.invoke(extra, given);
                        } catch (InvocationTargetException thrown) {
                            throw Objects.requireNonNullElse(thrown.getCause(), thrown);
                        } finally {
                            if (method.getName().equals("close")) {
                                closeOnce(resources);
                            }
                        }
                    });
        } catch (SQLException | ReflectiveOperationException | RuntimeException failure) {
            closeOnce(resources);
            throw failure instanceof SQLException sql ? sql : new SQLException(failure);
        }
    }

    private static void closeOnce(AtomicReference<@Nullable AutoCloseable> resources) throws SQLException {
        try (AutoCloseable open = resources.getAndSet(null)) {
            // The try-with-resources statement does the closing.
        } catch (Exception failure) {
            throw new SQLException(failure);
        }
    }
}
