package dev.reknit.jdbc.shared;

import dev.reknit.jdbc.connection.Database;
import dev.reknit.jdbc.folder.ObjectName;
import dev.reknit.jdbc.lease.Leases;
import dev.reknit.jdbc.sql.Sql;
import dev.reknit.jdbc.sql.Table;
import dev.reknit.runtime.store.FolderLocator.Held;
import dev.reknit.runtime.store.SharedStore.Member;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * The rows of {@code reknit_object}, as one process sees them.
 *
 * <p>The {@code owner} of a row is {@link #EVERYBODY}, or the process that has constructed the object with {@code new}.
 * Each acquisition, write and release of such a process is conditional on the row's {@code version}, and raises it.
 * That fences a former owner, makes retries idempotent, and detects lost commits. The flag {@code outbox} marks an
 * object that may have messages which {@link OutboxRows} does not list.
 *
 * <p>The flag {@code movable} marks an object that a process of the second layout has owned; see
 * {@link SharedMigration}. The columns {@code asked} and {@code waiter} of that layout are not used.
 *
 * @param self the name of this process's {@link dev.reknit.jdbc.lease.ProcessLease}
 */
public record ObjectRows(Database database, String self) {
    /**
     * The owner value of the objects whose rows are locked per call. The lease of this owner never expires, so earlier
     * versions of Reknit cannot take these objects.
     */
    static final String EVERYBODY = "row locks";

    /**
     * An object as it was read.
     *
     * @param id of its row in {@code reknit_lease}, and of its folder
     * @param lease of the owner; null if it has none
     */
    record Row(long id, long version, String owner, boolean movable, Leases.@Nullable Row lease) {}

    @Nullable
    Row find(Connection connection, ObjectName name) throws SQLException {
        return Sql.first(
                connection,
                "select l.id, l.token, l.holder, l.process, l.expires, " + database.now()
                        + ", o.id, o.version, o.owner, o.movable"
                        + " from reknit_object o left join reknit_lease l on l.name = o.owner where o.name = ?",
                row -> new Row(
                        row.getLong(7),
                        row.getLong(8),
                        row.getString(9),
                        row.getBoolean(10),
                        row.getObject(1) == null ? null : Leases.row(row)),
                (Object) name.bytes());
    }

    static void insert(Connection connection, long id, ObjectName name, String owner, boolean outbox)
            throws SQLException {
        Sql.update(
                connection,
                "insert into reknit_object (id, name, version, owner, movable, outbox) values (?, ?, 0, ?, false, ?)",
                id,
                name.bytes(),
                owner,
                outbox);
    }

    /** Waits for the transactions that have locked an object, and returns its row. For use in a transaction. */
    @Nullable
    Row lock(Connection connection, ObjectName name) throws SQLException {
        String sql = "select id from reknit_object where name = ? and "
                + database.dialect().locking() + " is not null";
        return Sql.number(connection, sql + " for update", (Object) name.bytes()) == 0 ? null : find(connection, name);
    }

    /** Assigns another owner to an object, unless its row has changed. */
    boolean take(Connection connection, Row row, String owner, boolean hasOutbox) throws SQLException {
        return Sql.update(
                        connection,
                        "update reknit_object set owner = ?, version = version + 1, movable = false"
                                + (hasOutbox ? ", outbox = true" : "") + unchanged(),
                        owner,
                        row.id,
                        row.owner,
                        row.version)
                == 1;
    }

    /** Returns the statement that begins a write. It takes the new version, the id, the owner and the old version. */
    String advance() {
        return "update reknit_object set version = ?" + unchanged();
    }

    int release(Connection connection, long id, long version, boolean drained) throws SQLException {
        return Sql.update(
                connection,
                "update reknit_object set owner = ?, version = version + 1, since = ?"
                        + (drained ? ", outbox = false" : "") + unchanged(),
                EVERYBODY,
                ThreadLocalRandom.current().nextLong(),
                id,
                self,
                version);
    }

    /**
     * Deletes all rows of an object in a transaction. Returns false if this process does not own the object at the
     * given version.
     */
    boolean delete(Connection connection, long id, long version) throws SQLException {
        if (Sql.update(connection, "delete from reknit_object" + unchanged(), id, self, version) == 0) {
            return false;
        }
        Sql.update(connection, "delete from reknit_piece where folder = ?", id);
        Sql.update(connection, "delete from reknit_file where folder = ?", id);
        Sql.update(connection, "delete from reknit_lease where id = ?", id);
        if (Table.OUTBOX.exists(connection)) {
            Sql.update(connection, "delete from reknit_outbox where id = ?", id);
        }
        return true;
    }

    /** Renames an object of this process in a transaction, unless the name is taken. */
    boolean rename(Connection connection, long id, long version, ObjectName to) throws SQLException {
        return new Leases(database).find(connection, to.ofLease()) == null
                && Sql.update(
                                connection,
                                "update reknit_object set name = ?" + unchanged(),
                                to.bytes(),
                                id,
                                self,
                                version)
                        == 1
                && Sql.update(connection, "update reknit_lease set name = ? where id = ?", to.ofLease(), id) == 1;
    }

    private String unchanged() {
        return " where id = ? and owner = ? and version = ? and "
                + database.dialect().locking() + " is not null";
    }

    /**
     * Returns whether an object exists. The query starts at {@code reknit_lease}, which also lists the objects that are
     * not migrated.
     */
    boolean contains(ObjectName name) throws IOException {
        return database.execute((connection, again) -> Sql.number(
                        connection,
                        "select count(*) from reknit_lease n left join reknit_object o on o.id = n.id where n.name = ? and "
                                + exists("n.id"),
                        name.ofLease())
                > 0);
    }

    /**
     * Returns the SQL condition that an object has files or is held by a process. It uses scalar subqueries, which no
     * planner turns into a scan of the whole table.
     */
    private String exists(String id) {
        return "((select count(*) from reknit_file f where f.folder = " + id + ") > 0 or " + isHeld() + ")";
    }

    private String isHeld() {
        return "coalesce((select l.expires from reknit_lease l where l.name = o.owner), 0) between " + database.now()
                + " and " + (Leases.FENCED - 1);
    }

    List<String> keys(String store, String type, @Nullable String after, int limit) throws IOException {
        return page(exists("o.id"), store, type, after, limit);
    }

    /** Returns the keys of the objects whose messages are due, or may be missing from {@code reknit_outbox}. */
    List<String> undelivered(String store, String type, @Nullable String after, int limit) throws IOException {
        String unlisted = "o.outbox = true and not (" + isHeld() + ") and " + exists("o.id")
                + " and (select m.expires from reknit_lease m where m.id = o.id) not between " + database.now()
                + " and " + (Leases.FENCED - 1);
        String due = "o.owner = '" + EVERYBODY + "' and o.id in (select x.id from reknit_outbox x where "
                + new OutboxRows(database, self).isDue() + ")";
        Set<String> keys = new TreeSet<>(page(unlisted, store, type, after, limit));
        keys.addAll(page(due, store, type, after, limit));
        return keys.stream().limit(limit).toList();
    }

    private List<String> page(String condition, String store, String type, @Nullable String after, int limit)
            throws IOException {
        byte[] from = new ObjectName(store, new Member(type, after == null ? "" : after)).bytes();
        byte[] end = new ObjectName(store, new Member(type, "")).bytes();
        end[end.length - 1]++;
        return database.execute((connection, again) -> Sql.list(
                connection,
                "select o.name from reknit_object o where o.name " + (after == null ? ">=" : ">")
                        + " ? and o.name < ? and " + condition + " order by o.name limit " + limit,
                row -> Objects.requireNonNull(
                        ObjectName.of(row.getBytes(1)).object().key()),
                from,
                end));
    }

    /** Returns one saved object of each class. Each query skips the other keys of the class that the last has found. */
    List<Member> samples(String store) throws IOException {
        byte[] prefix = new ObjectName(store, new Member("", null)).bytes();
        return database.execute((connection, again) -> {
            List<Member> found = new ArrayList<>();
            byte[] after = prefix;
            while (true) {
                Member next = Sql.first(
                        connection,
                        "select o.name from reknit_object o where o.name > ? and o.name < ? and (select count(*) from"
                                + " reknit_file f where f.folder = o.id) > 0 order by o.name limit 1",
                        row -> ObjectName.of(row.getBytes(1)).object(),
                        after,
                        aboveAllWith(prefix));
                if (next == null) {
                    return found;
                }
                found.add(next);
                after = next.key() == null
                        ? new ObjectName(store, next).bytes()
                        : aboveAllWith(new ObjectName(store, new Member(next.name(), "")).bytes());
            }
        });
    }

    /** Returns a bound that follows the names with a prefix, and precedes all other greater names. */
    private static byte[] aboveAllWith(byte[] prefix) {
        byte[] bound = Arrays.copyOf(prefix, prefix.length + 1);
        bound[prefix.length] = (byte) 0xff; // CESU-8 has no such byte.
        return bound;
    }

    /** Lists the objects that any process holds. */
    public static List<Held> held(Database database) throws IOException {
        return database.execute((connection, again) -> Sql.list(
                connection,
                "select o.name, o.version, l.holder, l.expires from reknit_object o join reknit_lease l"
                        + " on l.name = o.owner where l.expires > " + database.now() + " and l.expires < "
                        + Leases.FENCED + " order by o.name",
                row -> new Held(
                        ObjectName.of(row.getBytes(1)).ofLease(),
                        row.getLong(2),
                        row.getString(3),
                        Instant.ofEpochMilli(row.getLong(4)))));
    }
}
