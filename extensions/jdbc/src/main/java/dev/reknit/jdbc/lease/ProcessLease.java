package dev.reknit.jdbc.lease;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.reknit.jdbc.connection.Database;
import dev.reknit.jdbc.sql.Sql;
import dev.reknit.runtime.event.StoreCode;
import dev.reknit.runtime.internal.ExitHook;
import dev.reknit.runtime.store.IoThread;
import dev.reknit.runtime.store.RemoteFolder;
import dev.reknit.runtime.time.Clock;
import dev.reknit.runtime.time.Daemons;
import dev.reknit.runtime.time.Scheduler;
import dev.reknit.runtime.time.Scheduler.Cancellable;
import dev.reknit.runtime.time.SystemTime;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * The single lease by which a process holds any number of rows, which carry the lease's {@link #name} as their owner.
 *
 * <p>Another process {@linkplain #revoke revokes} an expired lease before it takes any of those rows. The holder then
 * acquires the lease again, in a new {@linkplain #term term}. So a row that was written in the current term still
 * belongs to the holder, whereas the ownership of any other row has to be confirmed by a conditional write. Only reads
 * rely on clocks. Thread-safe.
 */
public final class ProcessLease implements AutoCloseable {
    /** The value that {@code term()} returns when the lease may have expired. */
    public static final long EXPIRED = 0;

    /** The beginning of the name of each such lease. */
    public static final String PREFIX = "process ";

    private static final long RETRY_MILLIS = 500;

    private final String name = PREFIX + UUID.randomUUID();
    private final Holder holder = Holder.ofThisProcess();
    private final Database database;
    private final Clock clock;
    private final Scheduler scheduler;
    private final String place;
    private final ExitHook atExit;
    private final ReentrantLock renewing = new ReentrantLock();
    private volatile long millis;
    private volatile Validity validity = new Validity(EXPIRED, 0);
    private volatile @Nullable IOException outage;
    private volatile boolean closed;
    private volatile Runnable afterRenewal = () -> {};

    /** Guarded by {@link #renewing}. */
    private long terms;

    @GuardedBy("this")
    private @Nullable Cancellable timer;

    private record Validity(long term, long untilNanos) {}

    /** Acquires a lease, and renews it until it is closed. {@code place} names the database in events. */
    public ProcessLease(Database database, long millis, String place) throws IOException {
        this.database = database;
        // The database lets the lease expire in real time, also while a test advances virtual time.
        boolean simulated = database.environment().clock().simulation().isPresent();
        this.clock = simulated ? SystemTime.INSTANCE : database.environment().clock();
        this.scheduler =
                simulated ? SystemTime.INSTANCE : database.environment().scheduler();
        this.millis = millis;
        this.place = place;
        database.execute((connection, again) -> Sql.update(
                connection,
                "delete from reknit_lease where name like '" + PREFIX + "%' and expires <= " + database.now()));
        renew(database);
        atExit = ExitHook.add("reknit-leases-end", this::shorten);
        renewLater();
    }

    public String name() {
        return name;
    }

    /** Runs a task after each attempt to renew the lease, which may have begun a new term. The task must not block. */
    public void afterRenewals(Runnable task) {
        afterRenewal = task;
    }

    /** Returns the current term, or {@link #EXPIRED}. Does not ask the database. */
    public long term() {
        Validity now = validity;
        return clock.nanoTime() - now.untilNanos < 0 ? now.term : EXPIRED;
    }

    /** Returns the current term, after a renewal if that is overdue. */
    public long renewedTerm() throws IOException {
        long term = term();
        if (term != EXPIRED) {
            return term;
        }
        checkAvailable();
        renewing.lock();
        try {
            checkAvailable();
            if (term() == EXPIRED) {
                renewAndReport();
                checkAvailable();
            }
            return validity.term;
        } finally {
            renewing.unlock();
        }
    }

    /** Returns why renewals have failed for longer than the timeout, or null. */
    public @Nullable IOException outage() {
        return outage;
    }

    public void checkAvailable() throws IOException {
        IOException why = closed ? new IOException("the store is closed") : outage;
        if (why != null) {
            throw new RemoteFolder.UnavailableException(why);
        }
    }

    /** Revokes the lease of another process if it has expired, or the process has ended; returns whether it did. */
    public boolean revoke(Connection connection, String other, Leases.Row lease) throws SQLException {
        String delete = "delete from reknit_lease where name = ?";
        return lease.expires() <= lease.now()
                ? Sql.update(connection, delete + " and expires <= " + database.now(), other) > 0
                : lease.holder().isGone() && Sql.update(connection, delete, other) > 0;
    }

    private void renew(Database in) throws IOException {
        validity = in.execute((connection, again) -> {
            long length = millis;
            long until = clock.nanoTime() + TimeUnit.MILLISECONDS.toNanos(length);
            String update = "update reknit_lease set token = token + 1, expires = " + in.now() + " + " + length
                    + " where name = ? and " + in.dialect().locking() + " is not null";
            if (Sql.update(connection, update, name) == 0) {
                validity = new Validity(EXPIRED, 0);
                terms++;
                new Leases(in).take(connection, name, holder, length, -1, 0);
            }
            return new Validity(terms, until);
        });
    }

    /** Renews the lease now, and reports a failure as an {@link #outage}. */
    public void renewAndReport() {
        renewing.lock();
        boolean wasAvailable = outage == null;
        try {
            if (!closed) {
                renew(database);
                outage = null;
                if (!wasAvailable) {
                    database.environment().publish(StoreCode.DATABASE_AVAILABLE.at(place));
                }
            }
        } catch (IOException | RuntimeException e) {
            outage = e instanceof IOException io ? io : new IOException(e.toString(), e);
            if (wasAvailable && !closed) {
                database.environment().publish(StoreCode.DATABASE_UNAVAILABLE.at(place, e.getMessage()));
            }
        } finally {
            renewing.unlock();
            renewLater();
            afterRenewal.run();
        }
    }

    private synchronized void renewLater() {
        if (!closed) {
            long pause = outage == null ? millis / Leases.RENEWALS : RETRY_MILLIS;
            timer = Daemons.reschedule(timer, scheduler, TimeUnit.MILLISECONDS.toNanos(pause), this::renewAndReport);
        }
    }

    private synchronized void cancelTimer() {
        if (timer != null) {
            timer.cancel();
        }
    }

    /**
     * Shortens the lease when the JVM exits. Calls may continue until the JVM is gone, and other processes should not
     * wait long after that.
     */
    private void shorten() {
        millis = Math.min(millis, Leases.LAST_MILLIS);
        unlessStuck(() -> {
            validity = new Validity(EXPIRED, 0);
            renew(database.within(Leases.LAST_MILLIS));
            return true;
        });
        renewLater();
    }

    /** Frees all rows of this process. */
    @Override
    public void close() {
        closed = true;
        cancelTimer();
        atExit.remove();
        unlessStuck(() -> {
            validity = new Validity(EXPIRED, 0);
            return database.within(Leases.RELEASE_MILLIS)
                    .execute((connection, again) ->
                            Sql.update(connection, "delete from reknit_lease where name = ?", name));
        });
    }

    private void unlessStuck(IoThread.Task<?> last) {
        try {
            if (renewing.tryLock() || renewing.tryLock(Leases.LAST_MILLIS, TimeUnit.MILLISECONDS)) {
                try {
                    last.run();
                } finally {
                    renewing.unlock();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (IOException unreachable) {
            // The database is unreachable, so the lease is left to expire.
        }
    }
}
