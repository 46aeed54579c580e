package dev.reknit.jdbc.connection;

import dev.reknit.runtime.store.IoThread;
import dev.reknit.runtime.time.Scheduler;
import dev.reknit.runtime.time.Scheduler.Cancellable;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Keeps PostgreSQL from ending a transaction of the application as idle, for as long as this process runs. It sends
 * empty queries, which the driver orders between the application's statements. They begin no transaction, take no
 * snapshot and work after a failed statement, so one that comes late is harmless. Thread-safe.
 */
public final class KeepAlive {
    private static final String DRIVER = "org.postgresql.PGConnection";

    /** The driver's interface, if the loader of a connection's class has it. */
    private static final ClassValue<Optional<Class<?>>> DRIVERS = new ClassValue<>() {
        @Override
        protected Optional<Class<?>> computeValue(Class<?> connection) {
            try {
                return Optional.of(Class.forName(DRIVER, false, connection.getClassLoader()));
            } catch (ClassNotFoundException hidden) {
                return Optional.empty();
            }
        }
    };

    private final Connection physical;
    private final Scheduler scheduler;
    private final long pauseNanos;
    private volatile @Nullable Cancellable next;
    private volatile boolean stopped;

    private KeepAlive(Connection physical, Scheduler scheduler, long idleMillis) {
        this.physical = physical;
        this.scheduler = scheduler;
        this.pauseNanos = TimeUnit.MILLISECONDS.toNanos(idleMillis) / 3;
    }

    /**
     * Starts the timer. Returns null if the pool does not reveal the driver's connection: a pool's own handle is for one
     * thread, and may be closed before the transaction ends.
     *
     * @param idleMillis the time after which the server ends the transaction
     */
    public static @Nullable KeepAlive start(Connection handle, Scheduler scheduler, long idleMillis) {
        try {
            Class<?> driver = driverOf(handle.unwrap(Connection.class).getClass());
            if (!(handle.unwrap(driver) instanceof Connection physical)) {
                return null;
            }
            KeepAlive started = new KeepAlive(physical, scheduler, idleMillis);
            started.schedule();
            return started;
        } catch (ClassNotFoundException | SQLException hidden) {
            return null;
        }
    }

    private static Class<?> driverOf(Class<?> connection) throws ClassNotFoundException {
        ClassLoader loader = connection.getClassLoader();
        if (loader == null) {
            return Class.forName(DRIVER, false, Thread.currentThread().getContextClassLoader());
        }
        Optional<Class<?>> known = DRIVERS.get(connection);
        return known.isPresent() ? known.get() : Class.forName(DRIVER, false, loader);
    }

    private void schedule() {
        next = scheduler.schedule(pauseNanos, () -> IoThread.executor().execute(this::ping));
    }

    private void ping() {
        try {
            // A timeout would change that of the application's running statement.
            if (!stopped && physical.isValid(0)) {
                schedule();
            }
        } catch (SQLException broken) {
            // The next statement of the application reports the failure.
        }
    }

    public void stop() {
        stopped = true;
        Cancellable pending = next;
        if (pending != null) {
            pending.cancel();
        }
    }
}
