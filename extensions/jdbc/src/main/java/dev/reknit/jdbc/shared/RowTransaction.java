package dev.reknit.jdbc.shared;

import dev.reknit.jdbc.connection.Database;
import dev.reknit.jdbc.folder.ObjectName;
import dev.reknit.jdbc.lease.Leases;
import dev.reknit.jdbc.shared.ApplicationTransactions.Joined;
import dev.reknit.jdbc.sql.Batch;
import dev.reknit.jdbc.sql.Dialect;
import dev.reknit.jdbc.sql.Sql;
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
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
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

    private static final String SELECT_VERSION = "select id, version, since from reknit_object where id = ?";

    private static final String SET_VERSION = "update reknit_object set version = ?, since = ?, outbox = ";
    private static final String IF_UNCHANGED = " where id = ? and version = ? and since = ?";
    private static final String UPDATE = SET_VERSION + "outbox" + IF_UNCHANGED;
    private static final String UPDATE_UNLISTED = SET_VERSION + "false" + IF_UNCHANGED;

    private static final String LOST_LOCKS = "the transaction has lost its row locks, as by a rollback to a savepoint,"
            + " and another call has changed an object. Retry the transaction";

    private final JdbcSharedStore store;
    private final Database database;
    private final RowLocks locks;
    private final Thread thread = Thread.currentThread();
    private final List<Entry> entries = new ArrayList<>(2);

    /** The locked rows that have no state, including those of objects that turn out to have ended. */
    private final List<RowLocks.Locked> blank = new ArrayList<>(0);

    /** The rows that were locked together, and that {@link #lock} has not returned yet. */
    private final List<LockedVersion> reserved = new ArrayList<>(0);

    private boolean hasSent;

    /** The delivery attempt that commits with this transaction, if any. */
    private @Nullable Attempt attempt;

    private record Attempt(Image image, Claim claim, int failures, long delayMillis) {}

    private enum Outcome {
        COMMITTED,
        NOT_COMMITTED,
        UNKNOWN
    }

    private static final class Entry {
        final ObjectImage image;
        final boolean isUnlisted;

        /** The name of a row that this transaction has inserted; otherwise null. */
        final @Nullable ObjectName inserted;

        /** The writes taken from the image, until they are known to be committed; otherwise null. */
        ObjectImage.@Nullable Commit commit;

        boolean isDropped;

        boolean isRemoved;

        Entry(ObjectImage image, boolean isUnlisted, @Nullable ObjectName inserted) {
            this.inserted = inserted;
            this.image = image;
            this.isUnlisted = isUnlisted;
        }

        ObjectImage.Commit commit() {
            return Objects.requireNonNull(commit);
        }

        boolean hasWrites() {
            return commit != null && !commit.writes().isEmpty();
        }
    }

    RowTransaction(JdbcSharedStore store, RowLocks.@Nullable Joiner joiner) {
        this.store = store;
        this.database = store.database();
        this.locks = new RowLocks(store, joiner);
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
            ObjectFiles unused = files();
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
        attempt = new Attempt(image, claim, failures, TimeUnit.NANOSECONDS.toMillis(delayNanos));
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
                () -> query((connection, again) -> Objects.requireNonNullElse(
                        Sql.first(connection, SELECT_VERSION, RowTransaction::version, locked.id()),
                        RowVersion.ABSENT)));
        if (!now.hasSameState(locked)) {
            throw lostLocks(null);
        }
    }

    private static RowVersion version(ResultSet row) throws SQLException {
        return new RowVersion(row.getLong(1), row.getLong(2), row.getLong(3));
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
                    statements().with(outer.withWrites()).run(connection, database.dialect(), outer::qualify));
            int next = 0;
            for (Entry each : entries) {
                if (updatesRow(each) && counts[next++] != 1) {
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
            outcome = database.transact((connection, again) -> findOutcome(connection));
        } catch (IOException unavailable) {
            throw new StoreException(
                    "Cannot read " + this + " in " + database + ": " + unavailable.getMessage() + ".", unavailable);
        }
        if (outcome == Outcome.UNKNOWN) {
            throw new StoreException("Later calls have replaced the journal of " + this + ".", null);
        }
        return outcome == Outcome.COMMITTED;
    }

    /** All writes are in one transaction, so any object that has some can tell. */
    private Outcome findOutcome(Connection connection) throws SQLException {
        for (Entry each : entries) {
            if (each.hasWrites()) {
                Outcome outcome = outcome(connection, each.commit(), lockAgain(connection, each));
                if (outcome != Outcome.UNKNOWN) {
                    return outcome;
                }
            }
        }
        return Outcome.UNKNOWN;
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
        boolean writes = attempt != null || entries.stream().anyMatch(each -> updatesRow(each) || relists(each));
        if (locks.areHeld()) {
            if (!writes) {
                return;
            }
            hasSent = true;
            try {
                locks.own().run(false, bytes() / BYTES_PER_MILLI, (connection, again) -> send(connection));
                return;
            } catch (SQLException broken) {
                failure = broken;
                mayHaveCommitted = !ENDED_WHILE_IDLE.equals(broken.getSQLState());
            }
        }
        if (writes || entries.size() > 1) { // The reads of several objects were consistent only if none has changed.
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
        Batch batch = statements();
        if (database.dialect() == Dialect.POSTGRESQL) {
            batch.add("commit");
        }
        batch.run(connection, database.dialect(), sql -> sql);
        if (database.dialect() != Dialect.POSTGRESQL) {
            connection.commit();
        }
        return true;
    }

    private void repeat(SQLException failure, boolean mayHaveCommitted) {
        Outcome outcome;
        try {
            outcome = database.transact((connection, again) -> repeat(connection, again || mayHaveCommitted));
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
     * Repeats the writes of a broken transaction, unless it has committed. Locking the rows waits until that
     * transaction has ended, so its outcome cannot change afterwards.
     */
    private Outcome repeat(Connection connection, boolean mayHaveCommitted) throws SQLException {
        boolean isUnchanged = true;
        boolean isUncommitted = !mayHaveCommitted || entries.stream().noneMatch(Entry::hasWrites);
        for (Entry each : entries) {
            ObjectImage.Commit commit = each.commit();
            RowVersion now = lockAgain(connection, each);
            if (now == null
                    && each.inserted != null
                    && insertAgain(connection, commit.from().id(), each.inserted)) {
                now = commit.from();
            }
            Outcome outcome = each.hasWrites() ? outcome(connection, commit, now) : Outcome.UNKNOWN;
            if (outcome == Outcome.COMMITTED) {
                return outcome;
            }
            isUnchanged &= commit.from().equals(now);
            isUncommitted |= outcome == Outcome.NOT_COMMITTED;
        }
        if (isUnchanged
                && (attempt == null
                        || OutboxRows.isCurrent(
                                connection,
                                ((ObjectImage) attempt.image).version().id(),
                                attempt.claim))) {
            statements().run(connection, database.dialect(), same -> same);
            return Outcome.COMMITTED;
        }
        return isUncommitted ? Outcome.NOT_COMMITTED : Outcome.UNKNOWN;
    }

    private @Nullable RowVersion lockAgain(Connection connection, Entry entry) throws SQLException {
        String sql = SELECT_VERSION + " and " + database.dialect().locking() + " is not null for update";
        return Sql.first(
                connection, sql, RowTransaction::version, entry.commit().from().id());
    }

    /**
     * Finds out whether the writes of an ended transaction took effect. If other calls have followed, the journal tells:
     * the place of the last piece is taken either by that piece, or by the piece of another commit.
     *
     * @param now the version of the row, which is locked; null if there is no row
     */
    private static Outcome outcome(Connection connection, ObjectImage.Commit commit, @Nullable RowVersion now)
            throws SQLException {
        if (commit.to().equals(now) || commit.from().equals(now)) {
            return commit.to().equals(now) ? Outcome.COMMITTED : Outcome.NOT_COMMITTED;
        }
        for (int i = commit.writes().size() - 1; i >= 0; i--) {
            // Earlier releases merge the pieces of a file into one at position 0.
            if (commit.writes().get(i) instanceof FolderRows.Piece piece && piece.position() > 0) {
                long number = commit.numberOf(i);
                List<Boolean> same = Sql.list(
                        connection,
                        "select number, data from reknit_piece where folder = ? and file = ? and position = ?",
                        row -> row.getLong(1) == number
                                && Arrays.equals(row.getBytes(2), piece.data().array()),
                        commit.from().id(),
                        piece.file(),
                        piece.position());
                if (!same.isEmpty()) {
                    return same.contains(true) ? Outcome.COMMITTED : Outcome.NOT_COMMITTED;
                }
            }
        }
        return Outcome.UNKNOWN;
    }

    /** Returns false if another call has created the object since. */
    private static boolean insertAgain(Connection connection, long id, ObjectName name) throws SQLException {
        String lease =
                "insert into reknit_lease (id, name, token, holder, process, expires) values (?, ?, 1, '', '', ?)";
        if (Sql.update(connection, lease + " on conflict do nothing", id, name.ofLease(), Leases.FENCED) == 0) {
            return false;
        }
        ObjectRows.insert(connection, id, name, ObjectRows.EVERYBODY, false);
        return true;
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
                    connection.commit();
                    return true;
                });
            }
        } catch (SQLException broken) {
            // A blank row counts as absent.
        }
    }

    // ---- statements

    /** Returns the statements of the commit. The updates of {@code reknit_object} come first. */
    private Batch statements() throws SQLException {
        Batch batch = new Batch();
        for (Entry each : entries) {
            ObjectImage.Commit commit = each.commit();
            if (updatesRow(each)) {
                batch.add(
                        each.isUnlisted ? UPDATE_UNLISTED : UPDATE,
                        commit.to().number(),
                        commit.to().stamp(),
                        commit.from().id(),
                        commit.from().number(),
                        commit.from().stamp());
            }
        }
        for (Entry each : entries) {
            ObjectImage.Commit commit = each.commit();
            for (int i = 0; i < commit.writes().size(); i++) {
                commit.writes().get(i).addTo(batch, commit.from().id(), commit.numberOf(i));
            }
            addOutboxes(batch, each);
            if (each.isRemoved) {
                long id = commit.from().id();
                batch.add("delete from reknit_object where id = ?", id);
                batch.add("delete from reknit_piece where folder = ?", id);
                batch.add("delete from reknit_file where folder = ?", id);
                batch.add("delete from reknit_lease where id = ?", id);
            }
        }
        return batch;
    }

    private boolean updatesRow(Entry entry) {
        return entry.hasWrites() || entry.isUnlisted;
    }

    private boolean relists(Entry entry) {
        return !entry.commit().listed().equals(entry.commit().waiting());
    }

    private void addOutboxes(Batch batch, Entry entry) throws SQLException {
        ObjectImage.Commit commit = entry.commit();
        long id = commit.from().id();
        Set<String> listed = entry.isUnlisted ? Set.of() : commit.listed();
        if (entry.isUnlisted) {
            store.outboxes().deleteAll(batch, id);
        }
        for (String each : listed) {
            if (!commit.waiting().contains(each)) {
                store.outboxes().delete(batch, id, each);
            }
        }
        for (String each : commit.waiting()) {
            if (!listed.contains(each)) {
                store.outboxes().insert(batch, id, each);
            }
        }
        if (attempt != null && attempt.image == entry.image && commit.waiting().contains(attempt.claim.outbox())) {
            store.outboxes().attempted(batch, id, attempt.claim.outbox(), attempt.failures, attempt.delayMillis);
        }
    }

    private long bytes() {
        long bytes = 0;
        for (Entry entry : entries) {
            for (FolderRows.Write each : entry.commit().writes()) {
                bytes += each instanceof FolderRows.Piece piece ? piece.data().capacity() : 0;
            }
        }
        return bytes;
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
