package dev.reknit.jdbc.shared;

import dev.reknit.jdbc.connection.Database;
import dev.reknit.jdbc.folder.JdbcFolder;
import dev.reknit.jdbc.folder.ObjectName;
import dev.reknit.jdbc.folder.SharedMarker;
import dev.reknit.jdbc.lease.Holder;
import dev.reknit.jdbc.lease.Leases;
import dev.reknit.jdbc.sql.Dialect;
import dev.reknit.jdbc.sql.PostgresSql;
import dev.reknit.jdbc.sql.Sql;
import dev.reknit.jdbc.sql.SqlAdvice;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/**
 * Migrates a shared store from the layouts of earlier versions, and fences the processes that use them. The first layout
 * had a lease per object; in the second, a process owned each object that it used.
 *
 * <ol>
 *   <li>Opening marks the store, which keeps such processes from starting.
 *   <li>Opening lists the objects of the first layout in {@code reknit_object}, as {@link #UNMIGRATED}.
 *   <li>The first use of an object takes its old lease for good, and gives the object to {@link ObjectRows#EVERYBODY}.
 *       The use is rejected if such a process is still running, and holds the object.
 * </ol>
 *
 * <p>Each step is a transaction that can be repeated, and no data is copied. A new object gets a fenced lease too, or a
 * running process could create a second object with its key.
 */
record SharedMigration(Database database, String store) {
    /** The owner of an object that is still governed by its own lease from the first layout. */
    static final String UNMIGRATED = "unmigrated";

    private static final int BATCH = 200;

    /** Marks the store as shared; false if it was created for a single process. */
    boolean mark() throws IOException {
        return database.transact((connection, again) -> mark(connection));
    }

    /** As {@link #mark()}, in a transaction. */
    boolean mark(Connection connection) throws SQLException {
        List<String> files = new SharedMarker(database, store).files(connection);
        if (files.isEmpty()) {
            long folder = new Leases(database)
                    .take(connection, JdbcFolder.prefixed(store), new Holder("", ""), 0, -1, 0)
                    .id();
            Sql.update(
                    connection,
                    "insert into reknit_file (folder, file, name, size) values (?, 1, ?, 0)",
                    folder,
                    SharedMarker.MARKER);
        }
        if (files.contains(SharedMarker.FORMER_MARKER)) {
            Sql.update(
                    connection,
                    "update reknit_file set name = ?" + SharedMarker.OF_STORE + durably(),
                    SharedMarker.MARKER,
                    JdbcFolder.prefixed(store));
        } else if (!files.isEmpty() && !files.contains(SharedMarker.MARKER)) {
            return false;
        }
        if (new Leases(database).find(connection, ObjectRows.EVERYBODY) == null) {
            insertFenced(connection, ObjectRows.EVERYBODY, "a newer version of Reknit");
        }
        return true;
    }

    /** Inserts a lease that never expires. Returns false if another process has just inserted it. */
    private boolean insertFenced(Connection connection, String name, String holder) throws SQLException {
        boolean isPostgres = database.dialect() == Dialect.POSTGRESQL;
        String sql = "insert into reknit_lease (name, token, holder, process, expires) values (?, 1, ?, '', ?)";
        try {
            String insert = isPostgres ? sql + PostgresSql.UNLESS_PRESENT : sql;
            return Sql.update(connection, insert, name, holder, Leases.FENCED) == 1;
        } catch (SQLException e) {
            if (isPostgres || !SqlAdvice.isDuplicateKey(e)) {
                throw e;
            }
            return false;
        }
    }

    /** Lists the objects that are missing from {@code reknit_object}. */
    void listAll() throws IOException {
        List<String> missing = database.execute((connection, again) -> Sql.run(
                connection,
                "select name from reknit_lease l where expires < " + Leases.FENCED + " and name like ? escape '!'"
                        + " and not exists (select 1 from reknit_object o where o.id = l.id)",
                ObjectName.pattern(store)));
        for (int from = 0; from < missing.size(); from += BATCH) {
            List<String> batch = missing.subList(from, Math.min(missing.size(), from + BATCH));
            database.transact((connection, again) -> {
                // Update this row first, so that processes that start together take turns.
                Sql.update(
                        connection,
                        "update reknit_file set size = 0" + SharedMarker.OF_STORE + durably(),
                        JdbcFolder.prefixed(store));
                for (String each : batch) {
                    list(connection, ObjectName.parse(each.substring(ObjectName.PREFIX.length())));
                }
                return true;
            });
        }
    }

    /** Lists one object, in a transaction; false if it does not exist. */
    boolean list(Connection connection, ObjectName name) throws SQLException {
        Leases.Row lease = new Leases(database).find(connection, name.ofLease());
        if (lease != null && lease.expires() != Leases.FENCED) {
            // An older process may have deleted or renamed an object after it was listed.
            Sql.update(connection, "delete from reknit_object where id = ? and owner = ?", lease.id(), UNMIGRATED);
            unlist(connection, name);
            ObjectRows.insert(connection, lease.id(), name, UNMIGRATED, true);
        }
        return lease != null;
    }

    private void unlist(Connection connection, ObjectName name) throws SQLException {
        Sql.update(
                connection,
                "delete from reknit_object where name = ? and owner = ?" + durably(),
                name.bytes(),
                UNMIGRATED);
    }

    /** Inserts the fenced lease of a new object, and returns its id; 0 if another process inserted the lease first. */
    long reserve(Connection connection, ObjectName name) throws SQLException {
        new Leases(database).checkLength(name.ofLease());
        if (!insertFenced(connection, name.ofLease(), "")) {
            return 0;
        }
        return Sql.number(connection, "select id from reknit_lease where name = ?" + durably(), name.ofLease());
    }

    /**
     * Fences a listed object, and leaves it without an owner. If an older process holds the object's lease, returns
     * that lease instead.
     */
    Optional<Leases.Row> fence(ObjectName name, long id) throws IOException {
        return database.transact((connection, again) -> {
            // Waits for the holder's running writes, which lock this row to check the token.
            Sql.number(connection, "select id from reknit_lease where id = ?" + durably() + " for update", id);
            Leases.Row lease = new Leases(database).find(connection, name.ofLease());
            if (lease == null || lease.id() != id) {
                unlist(connection, name);
            } else if (lease.expires() != Leases.FENCED) {
                if (lease.expires() > lease.now() && !lease.holder().isGone()) {
                    return Optional.of(lease);
                }
                Sql.update(
                        connection,
                        "update reknit_lease set token = token + 1, holder = 'a newer version of Reknit', process = '', expires = ? where id = ?",
                        Leases.FENCED,
                        id);
                // Pieces are numbered by version, and new pieces must have higher numbers than those of all earlier
                // holders.
                long version = (lease.token() + 1) << JdbcFolder.BITS_OF_A_PIECE;
                if (Sql.update(connection, "update reknit_object set owner = '', version = ? where id = ?", version, id)
                        == 0) {
                    throw new SQLException("the row of " + name.text() + " was replaced meanwhile", "40001");
                }
            }
            return Optional.empty();
        });
    }

    private String durably() {
        return " and " + database.dialect().locking() + " is not null";
    }
}
