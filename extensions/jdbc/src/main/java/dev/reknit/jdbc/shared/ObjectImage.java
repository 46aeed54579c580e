package dev.reknit.jdbc.shared;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.reknit.jdbc.connection.Database;
import dev.reknit.jdbc.folder.ObjectName;
import dev.reknit.jdbc.folder.Pieces;
import dev.reknit.jdbc.sql.Sql;
import dev.reknit.runtime.durable.shared.VersionedStore;
import dev.reknit.runtime.event.StoreCode;
import dev.reknit.runtime.store.InlineStore;
import dev.reknit.runtime.store.RecordReader;
import dev.reknit.runtime.store.Store;
import java.io.IOException;
import java.lang.ref.Reference;
import java.lang.ref.SoftReference;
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
     * The committed rows, so that a later version needs only its changes. They stay valid if the image is discarded,
     * and are read again if memory was short.
     */
    private volatile Committed committed;

    /** The outboxes that have messages: {@code listed} as of the last commit, and {@code waiting} as of now. */
    private Set<String> listed = Set.of();

    private Set<String> waiting = Set.of();

    private int declarations;

    /** The version that a running commit creates. Readers may see it before that commit returns. */
    private volatile @Nullable RowVersion next;

    /** The transaction that has locked the row. */
    private volatile @Nullable RowTransaction locker;

    private volatile boolean discarded;

    /** A version with its rows. */
    static final class Committed {
        final RowVersion version;
        private final SoftReference<@Nullable ObjectFiles> files;

        Committed(RowVersion version, @Nullable ObjectFiles files) {
            this.version = version;
            this.files = new SoftReference<>(files != null && files.hasContents() ? files : null);
        }

        /** Returns null if the rows are not in memory. */
        @Nullable
        ObjectFiles files() {
            return version.isBlank() ? ObjectFiles.empty() : files.get();
        }
    }

    /** The writes of one commit. */
    record Commit(RowVersion from, Committed result, List<Write> writes, Set<String> listed, Set<String> waiting) {
        RowVersion to() {
            return result.version;
        }

        long numberOf(int write) {
            return to().number() - writes.size() + write + 1;
        }
    }

    ObjectImage(
            JdbcSharedStore shared,
            ObjectName name,
            RowVersion version,
            ObjectFiles files,
            @Nullable RowTransaction locker) {
        this.shared = shared;
        this.name = name;
        this.committed = new Committed(version, files);
        this.locker = locker;
        this.folder = new ObjectFolder(this, files);
        this.store = new InlineStore(folder, shared.settings());
    }

    // ---- versions

    RowVersion version() {
        return committed.version;
    }

    Committed committed() {
        return committed;
    }

    /** As {@link VersionedStore.Version#advance}. */
    boolean advance(RowVersion later, ObjectFiles files, RecordReader reader) {
        ObjectFiles before = committed.files();
        if (discarded || before == null || later.id() != version().id() || hasWrites() || !files.continues(before)) {
            return false;
        }
        committed = new Committed(later, files);
        folder.continueWith(files.rowsFrom(before.lastSegment()));
        store.catchUp(reader);
        Reference.reachabilityFence(files);
        return true;
    }

    private boolean hasWrites() {
        store.end();
        synchronized (this) {
            return !pending.isEmpty();
        }
    }

    /** Returns whether this image holds the given state, ignoring changes that are not yet part of a commit. */
    boolean has(RowVersion state) {
        // Read this field first, because a commit sets the version before it clears the field.
        RowVersion committing = next;
        return !discarded && (state.equals(committing) || state.hasSameState(version()));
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
        if (row.isBlank()) {
            committed = new Committed(row, null); // A blank image learns the id of its row.
        }
        locker = by;
        store.suspendTimer(); // The transaction takes the records when it commits.
    }

    void unlocked() {
        locker = null;
        store.resumeTimer();
    }

    /** Takes the pending writes for a commit. The image cannot be used until {@link #committed} is called. */
    Commit beginCommit() {
        store.end();
        synchronized (this) {
            Commit commit = new Commit(
                    version(), pending.isEmpty() ? committed : after(pending), List.copyOf(pending), listed, waiting);
            pending.clear();
            next = commit.to();
            return commit;
        }
    }

    private Committed after(List<Write> all) {
        long number = version().nextNumber(all.size());
        ObjectFiles before = committed.files();
        ObjectFiles files = before == null ? null : before.copy();
        for (int i = 0; files != null && i < all.size(); i++) {
            files = all.get(i).applyTo(files, number - all.size() + i + 1) ? files : null;
        }
        return new Committed(new RowVersion(version().id(), number, RowVersion.stamp(files, declarations)), files);
    }

    synchronized void committed(Commit commit) {
        listed = commit.waiting;
        committed = commit.result;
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
        synchronized (this) {
            listed = outboxes;
            waiting = outboxes;
        }
    }

    @Override
    public synchronized void describe(Set<String> outboxes, int fieldTypes) {
        waiting = outboxes;
        declarations = fieldTypes;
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

    @Override
    public boolean follows(VersionedStore.Image earlier) {
        Committed before = ((ObjectImage) earlier).committed;
        ObjectFiles then = before.files();
        ObjectFiles now = committed.files();
        return before.version.id() == version().id()
                && before.version.number() <= version().number()
                && (then == null || now == null || !now.contradicts(then));
    }

    // ---- the folder's view

    @Override
    public synchronized void submit(List<Write> more) {
        pending.addAll(more);
        writes += more.size();
    }

    @Override
    public byte[] read(long file, long position, int length) throws IOException {
        Committed base = committed;
        ObjectFiles files = base.files();
        byte[] bytes = files != null
                ? files.read(file, position, length)
                : readCommitted(base.version, file, position, length);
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
