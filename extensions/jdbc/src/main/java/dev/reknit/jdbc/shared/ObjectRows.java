package dev.reknit.jdbc.shared;

import dev.reknit.jdbc.connection.Database;
import dev.reknit.jdbc.folder.ObjectName;
import dev.reknit.jdbc.lease.Leases;
import dev.reknit.jdbc.sql.Sql;
import dev.reknit.runtime.store.FolderLocator.Held;
import dev.reknit.runtime.store.SharedStore.Member;
import dev.reknit.runtime.store.SharedStore.Request;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The rows of {@code reknit_object}, as one process sees them.
 *
 * <p>Each acquisition, write and release is conditional on the row's {@code version}, and raises it. That fences a former
 * owner, makes retries idempotent, and detects lost commits. The process that has waited longest is the {@code waiter},
 * and a release makes it the owner. {@code asked} repeats the owner while there is a waiter, so that an index finds the
 * requests for a process.
 *
 * @param self the name of this process's {@link ProcessLease}
 */
public record ObjectRows(Database database, String self) {
    static final String NOBODY = "";

    private static final String NO_WAITER = "asked = '', waiter = ''";

    /**
     * An object as it was read.
     *
     * @param id of its row in {@code reknit_lease}, and of its folder
     * @param since when the waiter began to wait
     * @param lease of the owner; null if it has none
     */
    record Row(
            long id,
            long version,
            String owner,
            boolean movable,
            String waiter,
            long since,
            Leases.@Nullable Row lease) {}

    /** An object of this process that another one waits for. */
    record Wanted(ObjectName name, long id, long version) {}

    @Nullable
    Row find(Connection connection, ObjectName name) throws SQLException {
        return Sql.first(
                connection,
                "select l.id, l.token, l.holder, l.process, l.expires, " + database.now()
                        + ", o.id, o.version, o.owner, o.movable, o.waiter, o.since"
                        + " from reknit_object o left join reknit_lease l on l.name = o.owner where o.name = ?",
                row -> new Row(
                        row.getLong(7),
                        row.getLong(8),
                        row.getString(9),
                        row.getBoolean(10),
                        row.getString(11),
                        row.getLong(12),
                        row.getObject(1) == null ? null : Leases.row(row)),
                (Object) name.bytes());
    }

    static void insert(Connection connection, long id, ObjectName name, String owner, boolean movable, boolean outbox)
            throws SQLException {
        Sql.update(
                connection,
                "insert into reknit_object (id, name, version, owner, movable, outbox) values (?, ?, 0, ?, ?, ?)",
                id,
                name.bytes(),
                owner,
                movable,
                outbox);
    }

    /** Takes an object, unless its row has changed. A request that was already made of this process stays. */
    boolean take(Connection connection, Row row, Request request) throws SQLException {
        return Sql.update(
                        connection,
                        "update reknit_object set owner = ?, version = version + 1, movable = ?, outbox = ?"
                                + (row.owner.equals(self) ? "" : ", " + NO_WAITER) + unchanged(),
                        self,
                        request.movable(),
                        request.hasOutbox(),
                        row.id,
                        row.owner,
                        row.version)
                == 1;
    }

    /** Asks the owner for an object, unless another process has waited longer. */
    void request(Connection connection, Row row, long since) throws SQLException {
        if (row.waiter.equals(NOBODY) || row.since > since) {
            Sql.update(
                    connection,
                    "update reknit_object set asked = owner, waiter = ?, since = ?"
                            + " where id = ? and owner = ? and (waiter = '' or since > ?)",
                    self,
                    since,
                    row.id,
                    row.owner,
                    since);
        }
    }

    int withdraw(Connection connection, ObjectName name) throws SQLException {
        return Sql.update(
                connection,
                "update reknit_object set " + NO_WAITER + " where name = ? and waiter = ?",
                name.bytes(),
                self);
    }

    List<Wanted> wanted() throws IOException {
        return database.execute((connection, again) -> Sql.list(
                connection,
                "select name, id, version from reknit_object where asked = ?",
                row -> new Wanted(ObjectName.of(row.getBytes(1)), row.getLong(2), row.getLong(3)),
                self));
    }

    /** Returns the statement that begins a write. It takes the new version, the id, the owner and the old version. */
    String advance() {
        return "update reknit_object set version = ?" + unchanged();
    }

    int release(Connection connection, long id, long version, boolean drained) throws SQLException {
        return Sql.update(
                connection,
                "update reknit_object set owner = waiter, version = version + 1, movable = true, " + NO_WAITER
                        + (drained ? ", outbox = false" : "") + unchanged(),
                id,
                self,
                version);
    }

    /** Deletes all rows of an object in a transaction; false if this process does not have it at that version. */
    boolean delete(Connection connection, long id, long version) throws SQLException {
        if (Sql.update(connection, "delete from reknit_object" + unchanged(), id, self, version) == 0) {
            return false;
        }
        Sql.update(connection, "delete from reknit_piece where folder = ?", id);
        Sql.update(connection, "delete from reknit_file where folder = ?", id);
        Sql.update(connection, "delete from reknit_lease where id = ?", id);
        return true;
    }

    /** Renames an object of this process in a transaction, unless the name is taken. */
    boolean rename(Connection connection, long id, long version, ObjectName to) throws SQLException {
        return new Leases(database).find(connection, to.ofLease()) == null
                && Sql.update(
                                connection,
                                "update reknit_object set name = ?, " + NO_WAITER + unchanged(),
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

    /** Starts at {@code reknit_lease}, which also has the objects that are not migrated. */
    boolean contains(ObjectName name) throws IOException {
        return database.execute((connection, again) -> Sql.number(
                        connection,
                        "select count(*) from reknit_lease n left join reknit_object o on o.id = n.id where n.name = ? and "
                                + exists("n.id"),
                        name.ofLease())
                > 0);
    }

    /** Uses scalar subqueries, which no planner turns into a scan of the whole table. */
    private String exists(String id) {
        return "((select count(*) from reknit_file f where f.folder = " + id + ") > 0 or " + isHeld() + ")";
    }

    private String isHeld() {
        return "coalesce((select l.expires from reknit_lease l where l.name = o.owner), 0) > " + database.now();
    }

    List<String> keys(String store, String type, @Nullable String after, int limit) throws IOException {
        return page(exists("o.id"), store, type, after, limit);
    }

    List<String> undelivered(String store, String type, @Nullable String after, int limit) throws IOException {
        return page(
                "o.outbox = true and not (" + isHeld() + ") and " + exists("o.id")
                        + " and (select m.expires from reknit_lease m where m.id = o.id) not between " + database.now()
                        + " and " + (Leases.FENCED - 1),
                store,
                type,
                after,
                limit);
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

    /** Lists the objects that any process holds. */
    public static List<Held> held(Database database) throws IOException {
        return database.execute((connection, again) -> Sql.list(
                connection,
                "select o.name, o.version, l.holder, l.expires from reknit_object o join reknit_lease l"
                        + " on l.name = o.owner where l.expires > " + database.now() + " order by o.name",
                row -> new Held(
                        ObjectName.of(row.getBytes(1)).ofLease(),
                        row.getLong(2),
                        row.getString(3),
                        Instant.ofEpochMilli(row.getLong(4)))));
    }
}
