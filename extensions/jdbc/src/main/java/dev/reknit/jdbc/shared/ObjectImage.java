package dev.reknit.jdbc.shared;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.reknit.jdbc.connection.Database;
import dev.reknit.jdbc.folder.ObjectName;
import dev.reknit.jdbc.folder.Pieces;
import dev.reknit.jdbc.sql.Dialect;
import dev.reknit.jdbc.sql.Sql;
import dev.reknit.runtime.durable.shared.VersionedStore;
import dev.reknit.runtime.event.StoreCode;
import dev.reknit.runtime.store.InlineStore;
import dev.reknit.runtime.store.Store;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The files of an object at one {@link RowVersion}, with the writes that this process has made since. Those reach the
 * database only through a {@link RowTransaction} that has locked the row at this version. Thread-safe.
 */
final class ObjectImage implements VersionedStore.Image, FolderRows {
    private final JdbcSharedStore shared;
    private final ObjectName name;
    private final ObjectFolder folder;
    private final InlineStore store;

    @GuardedBy("this")
    private final List<Write> pending = new ArrayList<>();

    @GuardedBy("this")
    private long writes;

    /**
     * The writes that merge fragmented files. They precede the writes of the transaction that loaded the files, and are
     * dropped if that transaction writes nothing.
     */
    @GuardedBy("this")
    private List<Write> merges;

    /** The outboxes that have messages: {@code listed} as of the last commit, and {@code waiting} as of now. */
    private Set<String> listed = Set.of();

    private Set<String> waiting = Set.of();

    private volatile RowVersion version;

    /** The version that a running commit creates. Readers may see it before that commit returns. */
    private volatile @Nullable RowVersion next;

    /** The transaction that has locked the row. */
    private volatile @Nullable RowTransaction locker;

    private volatile boolean discarded;

    /** The writes of one commit. */
    record Commit(RowVersion from, RowVersion to, List<Write> writes, Set<String> listed, Set<String> waiting) {}

    ObjectImage(
            JdbcSharedStore shared,
            ObjectName name,
            RowVersion version,
            LoadedFiles files,
            @Nullable RowTransaction locker) {
        this.shared = shared;
        this.name = name;
        this.version = version;
        this.locker = locker;
        // Do not merge pieces in MySQL: deleting the old pieces could take gap locks in the application's transaction,
        // and deadlock with a call on a neighbouring object.
        this.merges = locker != null && shared.database().dialect() != Dialect.MYSQL ? files.merges() : List.of();
        this.folder = new ObjectFolder(this, files);
        this.store = new InlineStore(folder, shared.settings());
    }

    // ---- versions

    RowVersion version() {
        return version;
    }

    /** Returns whether this image holds the given state, ignoring changes that are not yet part of a commit. */
    boolean has(RowVersion state) {
        // Read this field first, because a commit sets the version before it clears the field.
        RowVersion committing = next;
        return !discarded && (state.equals(committing) || state.hasSameState(version));
    }

    /**
     * Reports lost writes and discards this image if the row is older than {@code earlier}, the version that this image
     * had before the row was read.
     */
    void checkNotLost(RowVersion earlier, RowVersion row) {
        if (!discarded && row.id() == earlier.id() && row.number() < earlier.number()) {
            discarded = true;
            shared.database().environment().publish(StoreCode.DATABASE_WRITES_LOST.at(this));
        }
    }

    void locked(RowTransaction by, RowVersion row) {
        version = row; // A blank image learns the id of its row.
        locker = by;
    }

    synchronized void unlocked() {
        locker = null;
        merges = List.of();
    }

    /** Takes the pending writes for a commit. The image cannot be used until {@link #committed} is called. */
    Commit beginCommit() {
        store.end();
        synchronized (this) {
            if (!pending.isEmpty()) {
                pending.addAll(0, merges);
            }
            merges = List.of();
            RowVersion to = pending.isEmpty() ? version : version.after(pending.size());
            Commit commit = new Commit(version, to, List.copyOf(pending), listed, waiting);
            pending.clear();
            next = to;
            return commit;
        }
    }

    synchronized void committed(Commit commit) {
        listed = commit.waiting;
        version = commit.to;
        next = null;
    }

    synchronized void setListed(Set<String> outboxes) {
        listed = outboxes;
    }

    // ---- the runtime's view

    @Override
    public Store store() {
        return store;
    }

    @Override
    public void recovered(Set<String> outboxes) {
        folder.dropPrefetched();
        setListed(outboxes);
        setWaiting(outboxes);
    }

    @Override
    public synchronized void setWaiting(Set<String> outboxes) {
        waiting = outboxes;
    }

    @Override
    public long writes() {
        store.end();
        synchronized (this) {
            return writes;
        }
    }

    @Override
    public void discard() {
        discarded = true;
    }

    @Override
    public boolean isDiscarded() {
        return discarded;
    }

    // ---- the folder's view

    @Override
    public synchronized void submit(List<Write> more) {
        pending.addAll(more);
        writes += more.size();
    }

    @Override
    public byte[] read(long file, long position, int length) throws IOException {
        RowVersion base = version;
        byte[] bytes = base.isBlank() ? new byte[length] : readCommitted(base, file, position, length);
        synchronized (this) {
            for (Write each : pending) {
                if (each instanceof Piece piece && piece.file() == file) {
                    Pieces.lay(piece.data().array(), piece.position() - position, bytes);
                }
            }
        }
        return bytes;
    }

    /**
     * Reads committed bytes from the database. Checks the version afterwards, because rows that another process has
     * deleted would read as zeros.
     */
    private byte[] readCommitted(RowVersion base, long file, long position, int length) throws IOException {
        Database.Work<Optional<byte[]>> read = (connection, again) -> {
            byte[] bytes = new Pieces(base.id()).read(connection, file, position, length);
            String same = "select count(*) from reknit_object where id = ? and version = ? and since = ?";
            return Sql.number(connection, same, base.id(), base.number(), base.stamp()) > 0
                    ? Optional.of(bytes)
                    : Optional.empty();
        };
        RowTransaction running = locker;
        return (running != null ? running.query(read) : database().execute(read))
                .orElseThrow(() -> new IOException("another process has changed the object meanwhile. Try again"));
    }

    @Override
    public void checkNotFailed() {}

    @Override
    public boolean isWritable() {
        return true;
    }

    /** Returns null, because the transaction of a call detects an outage itself. */
    @Override
    public @Nullable String outage() {
        return null;
    }

    @Override
    public Database database() {
        return shared.database();
    }

    @Override
    public String toString() {
        return database() + "#" + name.text();
    }
}
