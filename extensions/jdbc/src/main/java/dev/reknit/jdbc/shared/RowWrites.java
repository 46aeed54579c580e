package dev.reknit.jdbc.shared;

import dev.reknit.jdbc.connection.Database;
import dev.reknit.jdbc.folder.ObjectName;
import dev.reknit.jdbc.lease.Leases;
import dev.reknit.jdbc.sql.Batch;
import dev.reknit.jdbc.sql.PostgresSql;
import dev.reknit.jdbc.sql.Sql;
import dev.reknit.runtime.durable.shared.VersionedStore.Claim;
import dev.reknit.runtime.durable.shared.VersionedStore.Image;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The writes of a {@link RowTransaction} as SQL: builds their statements, and finds out from the rows whether they took
 * effect. The transaction supplies the connections. For one thread.
 */
final class RowWrites {
    private static final String SELECT_VERSION = "select id, version, since from reknit_object where id = ?";

    private static final String SET_VERSION = "update reknit_object set version = ?, since = ?, outbox = ";
    private static final String IF_UNCHANGED = " where id = ? and version = ? and since = ?";
    private static final String UPDATE = SET_VERSION + "outbox" + IF_UNCHANGED;
    private static final String UPDATE_UNLISTED = SET_VERSION + "false" + IF_UNCHANGED;

    private final JdbcSharedStore store;
    private final Database database;

    /** The transaction's own list of its locked objects, which is only read here. */
    private final List<Entry> entries;

    /** The delivery attempt that commits with this transaction, if any. */
    private @Nullable Attempt attempt;

    private record Attempt(Image image, Claim claim, int failures, long delayMillis) {}

    enum Outcome {
        COMMITTED,
        NOT_COMMITTED,
        UNKNOWN
    }

    static final class Entry {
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

        boolean updatesRow() {
            return hasWrites() || isUnlisted;
        }

        boolean hasWrites() {
            return commit != null && !commit.writes().isEmpty();
        }
    }

    RowWrites(JdbcSharedStore store, List<Entry> entries) {
        this.store = store;
        this.database = store.database();
        this.entries = entries;
    }

    void attempted(Image image, Claim claim, int failures, long delayMillis) {
        attempt = new Attempt(image, claim, failures, delayMillis);
    }

    boolean isEmpty() {
        return attempt == null && entries.stream().noneMatch(each -> each.updatesRow() || relists(each));
    }

    // ---- statements

    /** Returns the statements of the commit. The updates of {@code reknit_object} come first. */
    Batch statements() throws SQLException {
        Batch batch = new Batch();
        for (Entry each : entries) {
            ObjectImage.Commit commit = each.commit();
            if (each.updatesRow()) {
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

    long bytes() {
        long bytes = 0;
        for (Entry entry : entries) {
            for (FolderRows.Write each : entry.commit().writes()) {
                bytes += each instanceof FolderRows.Piece piece ? piece.data().capacity() : 0;
            }
        }
        return bytes;
    }

    // ---- after a lost connection or lost locks

    /** All writes are in one transaction, so any object that has some can tell. */
    Outcome findOutcome(Connection connection) throws SQLException {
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

    /**
     * Repeats the writes of a broken transaction, unless it has committed. Locking the rows waits until that
     * transaction has ended, so its outcome cannot change afterwards.
     */
    Outcome repeat(Connection connection, boolean mayHaveCommitted) throws SQLException {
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
                connection, sql, RowWrites::version, entry.commit().from().id());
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
        if (Sql.update(connection, lease + PostgresSql.UNLESS_PRESENT, id, name.ofLease(), Leases.FENCED) == 0) {
            return false;
        }
        ObjectRows.insert(connection, id, name, ObjectRows.EVERYBODY, false);
        return true;
    }

    /** Reads the version of a row without locking it. */
    static RowVersion readVersion(Connection connection, long id) throws SQLException {
        return Objects.requireNonNullElse(
                Sql.first(connection, SELECT_VERSION, RowWrites::version, id), RowVersion.ABSENT);
    }

    private static RowVersion version(ResultSet row) throws SQLException {
        return new RowVersion(row.getLong(1), row.getLong(2), row.getLong(3));
    }
}
