package dev.reknit.jdbc.folder;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.reknit.jdbc.connection.Database;
import dev.reknit.jdbc.lease.Leases;
import dev.reknit.jdbc.sql.Sql;
import dev.reknit.jdbc.sql.SqlAdvice;
import dev.reknit.runtime.event.StoreCode;
import dev.reknit.runtime.event.StoreEvent;
import dev.reknit.runtime.store.RemoteFolder;
import dev.reknit.runtime.time.Daemons;
import dev.reknit.runtime.time.Scheduler.Cancellable;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Puts the writes of one folder into a single order. Each write commits only if the lease is still held and the server
 * has the {@linkplain LastWrite previous write}. This condition fences a paused process, makes retries idempotent, and
 * detects a failover that lost commits even if a proxy hides the reconnect.
 *
 * <p>The chain is in one of three states:
 *
 * <ul>
 *   <li><b>Available:</b> every accepted write is committed.
 *   <li><b>Suspended:</b> an operation has timed out. At most one accepted write is pending, and all operations are
 *       rejected until a background probe has committed it.
 *   <li><b>Failed</b> permanently: another process has the lease, or the server has lost writes. Lost writes are not
 *       repeated, because the application's rows that belong to them are lost too.
 * </ul>
 */
public final class WriteChain {
    private static final long PROBE_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final Leases leases;
    private final Database database;
    private final String place;
    private final Semaphore turn = new Semaphore(1, true);
    private final CompletableFuture<IOException> failure = new CompletableFuture<>();
    private volatile LastWrite last;
    private volatile @Nullable IOException outage;
    private volatile boolean resumes = true;

    /** The accepted write that is not committed yet; null if there is none. Guarded by {@link #turn}. */
    private @Nullable Write pending;

    /**
     * The previous write that the current write checks for. It is the same for all attempts of the current write.
     * Guarded by {@link #turn}.
     */
    private LastWrite checked;

    /** The scheduled probe of a suspended chain. */
    @GuardedBy("this")
    private @Nullable Cancellable probe;

    @GuardedBy("this")
    private boolean closed;

    /** Statements that take effect exactly once. */
    @FunctionalInterface
    public interface Change {
        void apply(Connection connection) throws SQLException;
    }

    private interface Write {
        LastWrite commit(Database in, LastWrite previous) throws IOException;
    }

    WriteChain(Leases leases, Leases.Row lease, String place) {
        this.leases = leases;
        this.database = leases.database();
        this.place = place;
        this.last = LastWrite.of(lease);
        this.checked = last;
    }

    LastWrite last() {
        return last;
    }

    /** Accepts a transaction, which is durable once {@link #checkAvailable} returns. */
    public void change(Change change) throws IOException {
        write(transaction(change));
    }

    private Write transaction(Change change) {
        String sql = "update reknit_lease set process = ? where " + condition();
        return (in, previous) -> in.transact((connection, again) -> {
            LastWrite next = previous.afterChange();
            if (Sql.update(connection, sql, previous.parameters(next.process())) == 1) {
                change.apply(connection);
            } else {
                checkCommittedEarlier(connection, previous, next);
            }
            return next;
        });
    }

    /** Like {@link #change}, but appends a new piece, which needs only a single statement. */
    void append(long file, long position, long number, byte[] data) throws IOException {
        String sql = Pieces.INSERT + " select id, ?, ?, ?, ? from reknit_lease where " + condition() + " "
                + database.dialect().share();
        write((in, previous) -> in.execute((connection, again) -> {
            LastWrite next = previous.afterAppend(file, position, number);
            try {
                if (Sql.update(connection, sql, previous.parameters(file, position, number, data)) == 1) {
                    return next;
                }
            } catch (SQLException e) {
                if (!SqlAdvice.isDuplicateKey(e)) {
                    throw e;
                }
            }
            checkCommittedEarlier(connection, previous, next);
            return next;
        }));
    }

    private String condition() {
        return LastWrite.CONDITION + " and " + database.dialect().locking() + " is not null";
    }

    private void checkCommittedEarlier(Connection connection, LastWrite previous, LastWrite next)
            throws SQLException, IOException {
        if (!next.isPresent(connection)) {
            verify(connection, previous);
            checkNotFailed();
            throw new SQLException("the lease changed during a write", "40001");
        }
    }

    private void write(Write write) throws IOException {
        checkAvailable();
        turn.acquireUninterruptibly();
        try {
            checkAvailable();
            try {
                checked = last;
                commit(write, database);
            } catch (IOException | RuntimeException e) {
                pending = write;
                suspend(e);
                checkNotFailed();
            }
        } finally {
            turn.release();
        }
    }

    private void commit(Write write, Database in) throws IOException {
        LastWrite next = write.commit(in, checked);
        synchronized (this) {
            last = last.carried().equals(checked.carried()) ? next : next.withCarried(last.carried());
        }
    }

    /** Makes later writes depend on a piece that a transaction of the application has committed. */
    synchronized void carried(LastWrite.Piece piece) {
        last = last.withCarried(piece);
    }

    /** Reads from the server after checking that it has all writes so far, because missing rows would read as zeros. */
    <T> T read(Database.Work<T> work) throws IOException {
        checkNotSuspended();
        try {
            return database.execute((connection, again) -> {
                LastWrite before = last;
                T result = work.run(connection, again);
                if (!verify(connection, before)) {
                    checkNotFailed();
                }
                return result;
            });
        } catch (IOException e) {
            suspend(e);
            checkNotFailed();
            throw new RemoteFolder.UnavailableException(e);
        }
    }

    /**
     * Checks that the server has a write, and fails the chain if the lease or the write is lost.
     *
     * @return false if a write is lost; true after a mere takeover, because the folder can then still be read
     */
    boolean verify(Connection connection, LastWrite write) throws SQLException {
        if (write.isPresent(connection)) {
            return true;
        }
        Leases.Row current = leases.find(connection, write.lease().id());
        if (current != null && write.isTakenOverIn(current)) {
            String holder = current.holder().words();
            fail(
                    new IOException(
                            "the store is open in another process now, " + holder
                                    + ", which took over when this one's lease had expired. Run only one of them, or raise the lease"),
                    StoreCode.DATABASE_LEASE_LOST.at(place, holder));
        } else if (current == null || !write.precedes(current)) {
            // Throws on a standby, which may lack the writes only because it lags.
            database.dialect().checkPrimary(connection);
            failForLostWrites();
            return false;
        }
        return true;
    }

    private void failForLostWrites() {
        fail(
                new IOException(
                        "the database has lost acknowledged writes, as after a failover to an asynchronous standby."
                                + " Restart the application to continue from the state that it has"),
                StoreCode.DATABASE_WRITES_LOST.at(place));
    }

    private void fail(IOException why, StoreEvent event) {
        if (!isClosed() && failure.complete(why)) {
            database.environment().publish(event);
        }
    }

    /** Rejects operations until the database works again. */
    void suspend(Exception cause) {
        IOException why = cause instanceof IOException io ? io : new IOException(cause.toString(), cause);
        if (why.getCause() instanceof SQLException sql && SqlAdvice.isTableMissing(sql)) {
            failForLostWrites();
        } else if (!resumes) {
            failure.complete(why);
        }
        synchronized (this) {
            if (hasFailed() || closed) {
                return;
            }
            boolean known = outage != null;
            outage = why;
            if (known) {
                return;
            }
            probeLater(database.attemptMillis());
        }
        database.environment().publish(StoreCode.DATABASE_UNAVAILABLE.at(place, why.getMessage()));
    }

    private synchronized void probeLater(long limitMillis) {
        if (!closed && !hasFailed()) {
            probe = Daemons.schedule(database.environment().scheduler(), PROBE_PAUSE_NANOS, () -> probe(limitMillis));
        }
    }

    private void probe(long limitMillis) {
        if (!turn.tryAcquire()) {
            probeLater(limitMillis);
            return;
        }
        try {
            checked = pending != null ? checked : last;
            // If no write is pending, an empty transaction proves that the server is writable.
            Write write = pending != null ? pending : transaction(connection -> {});
            pending = write;
            commit(write, database.once(limitMillis));
            pending = null;
            synchronized (this) {
                outage = null;
            }
        } catch (IOException | RuntimeException e) {
            suspend(e);
            probeLater(e.getCause() instanceof SQLTimeoutException ? 2 * limitMillis : database.attemptMillis());
            return;
        } finally {
            turn.release();
        }
        database.environment().publish(StoreCode.DATABASE_AVAILABLE.at(place));
    }

    /** Throws unless all accepted writes are committed. */
    void checkAvailable() throws IOException {
        checkNotFailed();
        checkNotSuspended();
    }

    private void checkNotSuspended() throws IOException {
        IOException why = outage;
        if (why != null) {
            checkNotFailed();
            throw new RemoteFolder.UnavailableException(why);
        }
    }

    private void checkNotFailed() throws IOException {
        if (hasFailed()) {
            throw new IOException(failure.join().getMessage(), failure.join().getCause());
        }
        if (isClosed()) {
            throw new IOException("the store is closed");
        }
    }

    boolean hasFailed() {
        return failure.isDone();
    }

    @Nullable
    String outage() {
        IOException why = outage;
        return why == null || hasFailed() ? null : why.getMessage();
    }

    void onFailure(Consumer<IOException> listener) {
        var _ = failure.thenAccept(listener);
    }

    void failOnOutage() {
        resumes = false;
    }

    private synchronized boolean isClosed() {
        return closed;
    }

    synchronized void close() {
        closed = true;
        if (probe != null) {
            probe.cancel();
        }
    }
}
