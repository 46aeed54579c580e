package dev.reknit.jdbc.shared;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.reknit.jdbc.connection.Database;
import dev.reknit.jdbc.folder.ObjectName;
import dev.reknit.jdbc.folder.Pieces;
import dev.reknit.jdbc.lease.Leases;
import dev.reknit.jdbc.lease.ProcessLease;
import dev.reknit.jdbc.sql.Dialect;
import dev.reknit.jdbc.sql.PostgresSql;
import dev.reknit.jdbc.sql.Sql;
import dev.reknit.jdbc.sql.Updates;
import dev.reknit.runtime.event.StoreCode;
import dev.reknit.runtime.event.StoreEvent;
import dev.reknit.runtime.store.RemoteFolder;
import dev.reknit.runtime.store.SharedStore.Request;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The ownership of an object that was constructed with {@code new}, through which all of its reads and writes go. It
 * has the states of a {@link dev.reknit.jdbc.folder.WriteChain}, but no timer: the store {@linkplain #resume resumes}
 * it after an outage. Thread-safe.
 */
final class OwnedObject implements FolderRows {
    private final JdbcSharedStore store;
    private final ObjectRows rows;
    private final Database database;
    private final ProcessLease lease;
    private final ObjectName name;
    private final Request request;
    private final long id;
    private final CompletableFuture<IOException> failure = new CompletableFuture<>();
    private final ReentrantLock lock = new ReentrantLock();

    /** The transactions that are not known to be committed. */
    @GuardedBy("lock")
    private final Queue<List<Write>> unconfirmed = new ArrayDeque<>(1);

    /** Written under the lock. Until the object is handed out, the thread that has acquired it needs no lock. */
    private long version;

    private volatile long confirmedTerm;
    private volatile @Nullable IOException outage;
    private volatile boolean resumes = true;
    private volatile boolean drained;
    private volatile boolean closed;

    OwnedObject(JdbcSharedStore store, ObjectName name, Request request, Acquisition.Acquired acquired) {
        this.store = store;
        this.rows = store.rows();
        this.database = rows.database();
        this.lease = store.lease();
        this.name = name;
        this.request = request;
        this.id = acquired.id();
        this.version = acquired.version();
        this.confirmedTerm = acquired.term();
    }

    ObjectFolder load() throws IOException {
        return new ObjectFolder(
                this,
                isNew()
                        ? ObjectFiles.empty()
                        : read((connection, again) ->
                                FileQuery.all(id).run(connection, sql -> sql).files()));
    }

    /** Returns whether this acquisition has created the object, and nothing is written yet. */
    boolean isNew() {
        return version == 0;
    }

    @Override
    public boolean isWritable() {
        return !closed && !failure.isDone() && outage == null && lease.outage() == null;
    }

    @Override
    public Database database() {
        return database;
    }

    /**
     * Confirms the ownership in a new lease term by raising the version. This stops a process that has seen the lease
     * expire and is about to take the object.
     */
    void confirm() throws IOException {
        checkAvailable();
        if (lease.renewedTerm() != confirmedTerm) {
            submit(List.of((updates, folder, number) -> {}));
        }
    }

    /** Commits a transaction. If that fails with an outage, it stays queued. */
    @Override
    public void submit(List<Write> writes) throws IOException {
        lock.lock();
        try {
            if (!writes.isEmpty()) {
                unconfirmed.add(writes);
            }
            try {
                checkAvailable();
                commitQueued();
            } catch (IOException | RuntimeException e) {
                suspend(e);
                checkAvailable();
            }
        } finally {
            lock.unlock();
        }
    }

    /** Tries to end an outage. */
    void resume() {
        lock.lock();
        try {
            checkNotFailed();
            commitQueued();
            outage = null;
            store.resumed(this);
        } catch (IOException | RuntimeException e) {
            suspend(e);
        } finally {
            lock.unlock();
        }
    }

    @GuardedBy("lock")
    private void commitQueued() throws IOException {
        for (List<Write> writes = unconfirmed.peek(); writes != null; writes = unconfirmed.peek()) {
            long term = lease.term();
            long next = version + writes.size();
            if (send(writes, next)) {
                confirmedTerm = term;

            } else {
                // An earlier attempt may have committed.
                database.execute((connection, again) -> verify(connection, next));
            }
            version = next;
            unconfirmed.remove();
        }
    }

    /** Returns false if the row has another version or owner. */
    private boolean send(List<Write> writes, long next) throws IOException {
        if (database.dialect() == Dialect.POSTGRESQL && writes.size() == 1 && writes.get(0) instanceof Piece piece) {
            String sql = PostgresSql.advanceWithPiece(rows.advance(), Pieces.INSERT);
            return database.execute((connection, again) -> Sql.update(
                            connection,
                            sql,
                            next,
                            id,
                            rows.self(),
                            version,
                            piece.file(),
                            piece.position(),
                            piece.data().array())
                    == 1);
        }
        return database.transact((connection, again) -> {
            if (Sql.update(connection, rows.advance(), next, id, rows.self(), version) == 0) {
                return false;
            }
            for (int i = 0; i < writes.size(); i++) {
                writes.get(i).addTo(Updates.on(connection), id, version + i + 1);
            }
            return true;
        });
    }

    @Override
    public byte[] read(long file, long position, int length) throws IOException {
        return read((connection, again) -> new Pieces(id).read(connection, file, position, length));
    }

    /**
     * Runs a read, and then checks that no row was lost or deleted by another owner, because missing rows would read as
     * zeros.
     */
    private <T> T read(Database.Work<T> work) throws IOException {
        checkAvailable();
        lock.lock();
        try {
            checkAvailable();
            return database.execute((connection, again) -> {
                T result = work.run(connection, again);
                verify(connection, version);
                return result;
            });
        } finally {
            lock.unlock();
        }
    }

    private ObjectRows.Row verify(Connection connection, long expected) throws SQLException, IOException {
        ObjectRows.Row row = rows.find(connection, name);
        if (row != null && row.id() == id && row.owner().equals(rows.self()) && row.version() == expected) {
            return row;
        }
        // Check this first, because a standby that lacks the writes may still catch up.
        database.dialect().checkPrimary(connection);
        if (row != null && row.id() == id && row.version() < version) {
            throw fail(
                    new IOException("the database has lost acknowledged writes, as after a failover to an asynchronous"
                            + " standby. Load the object again to continue from the state that it has"),
                    StoreCode.DATABASE_WRITES_LOST.at(this));
        }
        Leases.Row other = row == null ? null : row.lease();
        String holder = other == null || other.expires() == Leases.FENCED
                ? "another process"
                : other.holder().words();
        throw fail(
                new IOException("the object was taken over by " + holder
                        + ", when the lease of this process had expired. Load it again, or raise the lease"),
                StoreCode.DATABASE_LEASE_LOST.at(this, holder));
    }

    private IOException fail(IOException why, StoreEvent event) {
        if (failure.complete(why)) {
            database.environment().publish(event);
            request.whenWanted().run();
        }
        return why;
    }

    @GuardedBy("lock")
    private void suspend(Exception cause) {
        IOException why = cause instanceof IOException io ? io : new IOException(cause.toString(), cause);
        if (!resumes) {
            failure.complete(why);
        }
        if (failure.isDone() || closed) {
            unconfirmed.clear();
            store.resumed(this);
        } else if (outage == null) {
            outage = why;
            store.suspended(this, why);
        }
    }

    private void checkAvailable() throws IOException {
        checkNotFailed();
        lease.checkAvailable();
        IOException why = outage;
        if (why != null) {
            throw new RemoteFolder.UnavailableException(why);
        }
    }

    @Override
    public void checkNotFailed() throws IOException {
        if (failure.isDone()) {
            throw new IOException(failure.join().getMessage(), failure.join().getCause());
        }
        if (closed) {
            throw new IOException("the object was released");
        }
    }

    @Override
    public @Nullable String outage() {
        IOException why = outage != null ? outage : lease.outage();
        return why == null || !resumes || failure.isDone() ? null : why.getMessage();
    }

    @Override
    public void onFailure(Consumer<IOException> listener) {
        var _ = failure.thenAccept(listener);
    }

    @Override
    public void failOnOutage() {
        resumes = false;
    }

    void drained() {
        drained = request.hasOutbox();
    }

    /** Deletes all rows of the object. It still has to be released. */
    void delete() throws IOException {
        database.transact((connection, again) -> {
            if (!rows.delete(connection, id, version)
                    && Sql.number(connection, "select count(*) from reknit_object where id = ?", id) > 0) {
                verify(connection, version);
            }
            return true;
        });
    }

    void rename(ObjectName to) throws IOException {
        database.transact((connection, again) -> rows.rename(connection, id, version, to));
    }

    /**
     * Releases the object. If the database is unavailable, the store releases it later.
     *
     * @param isEmpty whether no state of the object was saved, so that its rows can be deleted
     */
    @Override
    public void release(boolean isEmpty) throws IOException {
        lock.lock();
        try {
            if (!closed) {
                boolean writable = isWritable();
                boolean released = false;
                closed = true;
                try {
                    if (writable) {
                        releaseRow(isEmpty);
                        released = true;
                    }
                } finally {
                    store.released(name, this, released);
                }
            }
        } finally {
            lock.unlock();
        }
    }

    private void releaseRow(boolean isEmpty) throws IOException {
        if (isEmpty) {
            database.transact((connection, again) -> rows.delete(connection, id, version));
        } else if (drained || !store.isClosing()) {
            database.execute((connection, again) -> rows.release(connection, id, version, drained));
        }
    }

    @Override
    public String toString() {
        return database + "#" + name.text();
    }
}
