package dev.reknit.jdbc.shared;

import dev.reknit.jdbc.connection.Database;
import dev.reknit.jdbc.folder.ObjectName;
import dev.reknit.jdbc.shared.ApplicationTransactions.Joined;
import dev.reknit.jdbc.shared.RowWrites.Entry;
import dev.reknit.jdbc.shared.RowWrites.Outcome;
import dev.reknit.jdbc.sql.Batch;
import dev.reknit.jdbc.sql.Dialect;
import dev.reknit.jdbc.sql.SqlAdvice;
import dev.reknit.runtime.atomic.OuterTransaction;
import dev.reknit.runtime.durable.shared.VersionedStore;
import dev.reknit.runtime.durable.shared.VersionedStore.Claim;
import dev.reknit.runtime.durable.shared.VersionedStore.CommitUnknownException;
import dev.reknit.runtime.durable.shared.VersionedStore.Image;
import dev.reknit.runtime.durable.shared.VersionedStore.Subject;
import dev.reknit.runtime.durable.shared.VersionedStore.Version;
import dev.reknit.runtime.store.RecordReader;
import dev.reknit.runtime.store.StoreException;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Commits the images of the objects that one outermost call has {@linkplain RowLocks locked}, as one SQL transaction.
 *
 * <p>Locks can be lost with a connection, or with a savepoint of the application. So safety rests on the versions: a
 * commit takes effect only if each row still has the version of its image. If the store's own transaction breaks, a
 * second one finds out whether it has committed, and repeats its writes if no other process has come between. For one
 * thread.
 */
final class RowTransaction implements VersionedStore.Transaction {
    /** The write rate that is assumed when the deadline of a large commit is computed. */
    private static final int BYTES_PER_MILLI = 1 << 10;

    /** The SQL state with which PostgreSQL reports that it ended an idle transaction before it read the commit. */
    private static final String ENDED_WHILE_IDLE = "25P03";

    private static final String LOST_LOCKS = "the transaction has lost its row locks, as by a rollback to a savepoint,"
            + " and another call has changed an object. Retry the transaction";

    private final JdbcSharedStore store;
    private final Database database;
    private final RowLocks locks;
    private final RowWrites writes;
    private final Thread thread = Thread.currentThread();
    private final List<Entry> entries = new ArrayList<>(2);

    /** The locked rows that have no state, including those of objects that turn out to have ended. */
    private final List<RowLocks.Locked> blank = new ArrayList<>(0);

    /** The rows that were locked together, and that {@link #lock} has not returned yet. */
    private final List<LockedVersion> reserved = new ArrayList<>(0);

    private boolean hasSent;

    RowTransaction(JdbcSharedStore store, RowLocks.@Nullable Joiner joiner) {
        this.store = store;
        this.database = store.database();
        this.locks = new RowLocks(store, joiner);
        this.writes = new RowWrites(store, entries);
    }

    // ---- locking

    @Override
    public boolean reserve(List<Subject> objects, List<Image> known, long limitNanos) {
        if (database.dialect() != Dialect.POSTGRESQL) {
            return false;
        }
        List<Request> requests = new ArrayList<>(objects.size());
        List<RowLocks.Wanted> wanted = new ArrayList<>(objects.size());
        for (int i = 0; i < objects.size(); i++) {
            Request request = new Request(objects.get(i), (ObjectImage) known.get(i));
            if (request.earlier.isBlank()) {
                return false;
            }
            requests.add(request);
            wanted.add(request.wanted());
        }
        List<RowLocks.Locked> rows = store.call(
                () -> "lock " + wanted.get(0).name().text(),
                () -> locks.lockAll(wanted, TimeUnit.NANOSECONDS.toMillis(limitNanos)));
        for (int i = 0; i < rows.size(); i++) {
            reserved.add(requests.get(i).locked(rows.get(i)));
        }
        return !rows.isEmpty();
    }

    @Override
    public Version lock(Subject object, @Nullable Image known, long limitNanos) {
        for (int i = 0; i < reserved.size(); i++) {
            if (reserved.get(i).request.subject == object) {
                return reserved.remove(i);
            }
        }
        reserved.clear(); // The call that reserved them has failed, and a savepoint may have released them since.
        Request request = new Request(object, (ObjectImage) known);
        long limitMillis = TimeUnit.NANOSECONDS.toMillis(limitNanos);
        return request.locked(store.call(
                () -> "lock " + request.name.text(),
                () -> locks.lock(object, request.wanted(), request.earlier.isBlank(), limitMillis)));
    }

    /** An object to lock, with the version that this process had before. */
    private final class Request {
        final Subject subject;
        final ObjectName name;
        final RowVersion earlier;

        /** The files of that version; null if they are not in memory, or there are none. */
        final @Nullable ObjectFiles base;

        private final @Nullable ObjectImage image;

        Request(Subject subject, @Nullable ObjectImage image) {
            ObjectImage.Committed committed = image == null ? null : image.committed();
            this.subject = subject;
            this.name = store.nameOf(subject);
            this.image = image;
            this.earlier = committed == null ? RowVersion.ABSENT : committed.version;
            this.base = committed == null || earlier.isBlank() ? null : committed.files();
        }

        RowLocks.Wanted wanted() {
            boolean isPipelined = database.dialect() == Dialect.POSTGRESQL;
            return new RowLocks.Wanted(name, isPipelined && base != null ? changes(base) : null);
        }

        FileQuery changes(ObjectFiles known) {
            return FileQuery.after(earlier, known, database.dialect());
        }

        LockedVersion locked(RowLocks.Locked row) {
            if (image != null) {
                image.checkNotLost(earlier, row.version());
            }
            if (row.version().isBlank()) {
                blank.add(row);
            }
            return new LockedVersion(this, row);
        }
    }

    private final class LockedVersion implements Version {
        private final Request request;
        private final RowLocks.Locked row;
        private @Nullable ObjectFiles files;

        LockedVersion(Request request, RowLocks.Locked row) {
            this.request = request;
            this.row = row;
        }

        @Override
        public boolean isIn(Image image) {
            return ((ObjectImage) image).has(row.version());
        }

        /** Loads the files, so that a failure is not mistaken for a record that cannot be applied. */
        @Override
        public boolean isReadable() {
            ObjectFiles _ = files();
            return true;
        }

        @Override
        public Image open() {
            return new ObjectImage(store, request.name, row.version(), files(), RowTransaction.this);
        }

        @Override
        public boolean advance(Image image, RecordReader reader) {
            return ((ObjectImage) image).advance(row.version(), files(), reader);
        }

        @Override
        public boolean hasDeclarations(int declarations) {
            return row.version().hasDeclarations(declarations);
        }

        private ObjectFiles files() {
            if (files == null) {
                files = store.call(() -> "load " + request.name.text(), this::load);
            }
            return files;
        }

        private ObjectFiles load() throws IOException {
            RowVersion version = row.version();
            if (version.isBlank()) {
                return ObjectFiles.empty();
            }
            ObjectFiles base = request.base;
            if (base != null && version.equals(request.earlier)) {
                return base;
            }
            FileQuery query = row.changes();
            if (query == null) {
                query = run(base == null ? FileQuery.all(version.id()) : request.changes(base));
            }
            for (FileQuery next = query.next(version); next != null; next = query.next(version)) {
                query = run(next);
            }
            return query.files();
        }
    }

    /**
     * Queries the files of a locked row. In MySQL, the application's transaction is not used, because it would read from
     * its snapshot, which may be older than the locked row.
     */
    private FileQuery run(FileQuery query) throws IOException {
        Joined outer = locks.joined();
        Database.Work<FileQuery> work = (connection, again) -> query.run(connection, sql -> sql);
        try {
            if (outer == null) {
                return locks.own().run(false, query.extraMillis(), work);
            }
            return database.dialect() == Dialect.MYSQL
                    ? database.execute(work)
                    : outer.run(connection -> query.run(connection, outer::qualify));
        } catch (SQLException e) {
            throw new IOException(SqlAdvice.on(e), e);
        }
    }

    @Override
    public void add(Version locked, Image image) {
        LockedVersion version = (LockedVersion) locked;
        ObjectImage own = (ObjectImage) image;
        own.locked(this, version.row.version());
        Entry entry = new Entry(
                own,
                version.row.isUnlisted() && version.request.subject.hasOutbox(),
                version.row.isNew() ? version.request.name : null);
        entries.add(entry);
        Joined outer = locks.joined();
        if (outer != null) {
            outer.onLostLocks(() -> {
                if (!entry.isDropped) {
                    checkUnchanged(own);
                }
            });
        }
    }

    @Override
    public void drop(Image image) {
        for (Entry each : entries) {
            each.isDropped = each.image == image;
        }
        entries.removeIf(each -> each.isDropped);
        reserved.clear();
        ((ObjectImage) image).unlocked();
    }

    @Override
    public void remove(Image image) {
        entries.forEach(each -> each.isRemoved |= each.image == image);
    }

    /** Reads committed rows, on the store's own connection of this transaction if there is one. */
    <T> T query(Database.Work<T> work) throws IOException {
        if (thread == Thread.currentThread() && locks.own().isOpen()) {
            try {
                return locks.own().run(false, 0, work);
            } catch (SQLException broken) {
                // The commit will detect that the locks are lost.
            }
        }
        return database.execute(work);
    }

    // ---- outboxes

    @Override
    public boolean attempted(Image image, Claim claim, int failures, long delayNanos) {
        Entry entry =
                entries.stream().filter(each -> each.image == image).findFirst().orElseThrow();
        long id = entry.image.version().id();
        if (entry.isUnlisted
                || !store.<Boolean>call(
                        () -> "record a delivery of " + image,
                        () -> query((connection, again) -> OutboxRows.isCurrent(connection, id, claim)))) {
            return false;
        }
        writes.attempted(image, claim, failures, TimeUnit.NANOSECONDS.toMillis(delayNanos));
        return true;
    }

    @Override
    public void relistOutboxes(Image image) {
        ObjectImage own = (ObjectImage) image;
        own.setListed(store.call(
                () -> "list the outboxes of " + image,
                () -> query((connection, again) ->
                        OutboxRows.of(connection, own.version().id()))));
    }

    // ---- the application's transaction

    @Override
    public @Nullable OuterTransaction outer() {
        Joined outer = locks.joined();
        return outer == null ? null : outer.transaction();
    }

    /**
     * Checks that an object that was only read is unchanged, since no update compares its version. Reads on another
     * connection, because the snapshot of the application's transaction may hide a change.
     */
    private void checkUnchanged(ObjectImage image) {
        RowVersion locked = image.version();
        RowVersion now = store.call(
                () -> "read " + image,
                () -> query((connection, again) -> RowWrites.readVersion(connection, locked.id())));
        if (!now.hasSameState(locked)) {
            throw lostLocks(null);
        }
    }

    @Override
    public void willWrite() {
        try {
            Objects.requireNonNull(locks.joined()).willWrite();
        } catch (SQLException e) {
            throw notCommitted(SqlAdvice.on(e), e);
        }
    }

    @Override
    public void write() {
        Joined outer = Objects.requireNonNull(locks.joined());
        entries.forEach(each -> each.commit = each.image.beginCommit());
        try {
            int[] counts = outer.run(connection ->
                    writes.statements().with(outer.withWrites()).run(connection, database.dialect(), outer::qualify));
            int next = 0;
            for (Entry each : entries) {
                if (each.updatesRow() && counts[next++] != 1) {
                    throw lostLocks(null);
                }
            }
        } catch (SQLException e) {
            // The rows of another commit can fail an insert before the counts of the updates are known.
            throw SqlAdvice.isDuplicateKey(e) ? lostLocks(e) : notCommitted(SqlAdvice.on(e), e);
        }
    }

    @Override
    public boolean hasCommitted() {
        Outcome outcome;
        try {
            outcome = database.transact((connection, again) -> writes.findOutcome(connection));
        } catch (IOException unavailable) {
            throw new StoreException(
                    "Cannot read " + this + " in " + database + ": " + unavailable.getMessage() + ".", unavailable);
        }
        if (outcome == Outcome.UNKNOWN) {
            throw new StoreException("Later calls have replaced the journal of " + this + ".", null);
        }
        return outcome == Outcome.COMMITTED;
    }

    @Override
    public void committed() {
        for (Entry each : entries) {
            if (each.commit != null) {
                each.image.committed(each.commit);
                each.commit = null;
            }
        }
    }

    // ---- the store's own transaction

    @Override
    public void commit() {
        try {
            entries.forEach(each -> each.commit = each.image.beginCommit());
            commitOwn();
            committed();
        } finally {
            close();
        }
    }

    private void commitOwn() {
        SQLException failure = null;
        boolean mayHaveCommitted = false;
        boolean hasWrites = !writes.isEmpty();
        if (locks.areHeld()) {
            if (!hasWrites) {
                return;
            }
            hasSent = true;
            try {
                locks.own().run(false, writes.bytes() / BYTES_PER_MILLI, (connection, again) -> send(connection));
                return;
            } catch (SQLException broken) {
                failure = broken;
                mayHaveCommitted = !ENDED_WHILE_IDLE.equals(broken.getSQLState());
            }
        }
        if (hasWrites || entries.size() > 1) { // The reads of several objects were consistent only if none has changed.
            locks.own().rollBack();
            repeat(
                    failure != null ? failure : new SQLException("the connection was lost during the call", "08006"),
                    mayHaveCommitted);
        }
    }

    /**
     * Sends the writes. The locks are held, so no update can miss its row, and the commit can be sent together with the
     * writes.
     */
    private boolean send(Connection connection) throws SQLException {
        Batch batch = writes.statements();
        if (database.dialect() == Dialect.POSTGRESQL) {
            batch.add("commit");
        }
        batch.run(connection, database.dialect(), sql -> sql);
        if (database.dialect() != Dialect.POSTGRESQL) {
            database.dialect().end(connection, /* commits= */ true);
        }
        return true;
    }

    private void repeat(SQLException failure, boolean mayHaveCommitted) {
        Outcome outcome;
        try {
            outcome = database.transact((connection, again) -> writes.repeat(connection, again || mayHaveCommitted));
        } catch (IOException unavailable) {
            throw unknown(String.valueOf(unavailable.getMessage()), unavailable);
        }
        if (outcome == Outcome.UNKNOWN) {
            throw unknown(SqlAdvice.on(failure) + ", and other calls have changed the objects since", failure);
        }
        if (outcome == Outcome.NOT_COMMITTED) {
            throw notCommitted(
                    "it has lost its row locks, in an outage or a pause beyond the lease, and another call has changed an"
                            + " object. Retry it",
                    failure);
        }
    }

    /**
     * Deletes the rows that have no state, so that a call that changes nothing leaves no row of a new object behind.
     */
    private void deleteBlankRows() {
        Batch batch = new Batch();
        for (RowLocks.Locked each : blank) {
            batch.add("delete from reknit_object where id = ?", each.version().id());
            batch.add("delete from reknit_lease where id = ?", each.version().id());
        }
        try {
            if (!blank.stream().allMatch(RowLocks.Locked::isNew)) {
                locks.own().run(false, 0, (connection, again) -> {
                    batch.run(connection, database.dialect(), sql -> sql);
                    database.dialect().end(connection, /* commits= */ true);
                    return true;
                });
            }
        } catch (SQLException broken) {
            // A blank row counts as absent.
        }
    }

    private StoreException notCommitted(String why, @Nullable Exception cause) {
        return new StoreException("A call on " + this + " was not committed: " + why + ".", cause);
    }

    /** The cause has the state of a serialization failure, which retry loops look for. */
    private StoreException lostLocks(@Nullable SQLException cause) {
        return notCommitted(LOST_LOCKS, new SQLTransactionRollbackException(LOST_LOCKS, "40001", cause));
    }

    private StoreException unknown(String why, Exception cause) {
        return new CommitUnknownException(
                "The outcome of a call on " + this + " is unknown: " + why
                        + ". Read the state before you repeat the call.",
                cause);
    }

    @Override
    public void close() {
        if (!hasSent && locks.areHeld()) {
            deleteBlankRows();
        }
        for (Entry each : entries) {
            if (each.commit != null) {
                each.image.discard();
            }
            each.image.unlocked();
        }
        entries.clear();
        blank.clear();
        reserved.clear();
        locks.close();
    }

    @Override
    public String toString() {
        return entries.stream().map(each -> each.image.toString()).collect(Collectors.joining(", "));
    }
}
