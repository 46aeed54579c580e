package dev.reknit.jdbc.lease;

import dev.reknit.jdbc.connection.Database;
import dev.reknit.jdbc.sql.Dialect;
import dev.reknit.jdbc.sql.PostgresSql;
import dev.reknit.jdbc.sql.Sql;
import dev.reknit.runtime.internal.KeyedLockNames;
import dev.reknit.runtime.lock.LeaseStore;
import dev.reknit.runtime.store.FolderLocator.Held;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The rows of {@code reknit_lease}. Each row records who holds a name, with which fencing token, and until when by the
 * server's clock. Locks use only single conditional statements, so a paused process blocks no other process.
 */
public record Leases(Database database) {
    /** The expiry of a lease that nobody can take any more. */
    public static final long FENCED = Long.MAX_VALUE;

    /** The number of times that a lease is renewed within its length. */
    public static final int RENEWALS = 3;

    /**
     * How long the next process waits for the lease of a process that has exited cleanly, but without closing its
     * stores.
     */
    public static final long LAST_MILLIS = 1_500;

    /** The timeout for releasing a lease. */
    public static final long RELEASE_MILLIS = 3_000;

    /**
     * The prefix of the names of locks and leaders, whose tokens {@linkplain LeaseStore#nextToken follow the clock}.
     */
    private static final String LOCKS = "l";

    /** The name of the row whose token is at least as high as the token of every deleted lock. */
    private static final String FLOOR = "floor";

    private static final int MAX_MYSQL_NAME_BYTES = 3_000;
    private static final int SWEEP_BATCH = 500;

    /**
     * A lease as it was read.
     *
     * @param token of the last holder; 0 if there was none
     * @param expires when it ends, in ms since 1970
     * @param now the time of the database when it was read
     */
    public record Row(long id, long token, Holder holder, long expires, long now) {}

    /**
     * Takes a lease if it is free.
     *
     * @param who the holder, which is unique to this acquisition
     * @param replacing the token of a holder that is known to have ended; -1 if there is no such holder
     * @return the current lease, which may have another holder
     */
    public Row take(String name, Holder who, long millis, long replacing) throws IOException {
        return database.transact((connection, again) -> {
            // Unlike an update, "select for update" waits for every kind of row lock that the previous holder uses to
            // fence a write.
            Sql.number(connection, "select id from reknit_lease where name = ? and " + durably() + " for update", name);
            return take(connection, name, who, millis, replacing, 0);
        });
    }

    /** Takes a lease on a given connection, with a token higher than {@code above}. */
    public Row take(Connection connection, String name, Holder who, long millis, long replacing, long above)
            throws SQLException {
        String least = name.startsWith(LOCKS) ? database.now() : "0";
        String expires = database.now() + " + " + millis;
        Row row = write(
                connection,
                name,
                "update reknit_lease set token = greatest(token + 1, ?, " + least + "), holder = ?, process = ?,"
                        + " expires = " + expires + " where name = ? and (expires <= " + database.now()
                        + " or token = ?) and " + durably(),
                above + 1,
                who.words(),
                who.process(),
                name,
                replacing);
        if (row == null) {
            checkLength(name);
            row = write(
                    connection,
                    name,
                    "insert into reknit_lease (name, token, holder, process, expires) select ?, "
                            + "greatest(coalesce(max(token), 0) + 1, ?, "
                            + least + "), ?, ?, " + expires + " from reknit_lease where name = ? having " + durably(),
                    name,
                    above + 1,
                    who.words(),
                    who.process(),
                    name.startsWith(LOCKS) ? FLOOR : name);
        }
        if (row == null) {
            throw new SQLException("the row of " + name + " was deleted meanwhile", "40001");
        }
        return row;
    }

    /** Rejects a name that is too long for MySQL, which would truncate the name outside of strict mode. */
    public void checkLength(String name) throws SQLException {
        int bytes = name.getBytes(StandardCharsets.UTF_8).length;
        if (database.dialect() == Dialect.MYSQL && bytes > MAX_MYSQL_NAME_BYTES) {
            throw new SQLException("name and key have " + bytes + " bytes; allowed: " + MAX_MYSQL_NAME_BYTES, "22001");
        }
    }

    /** Runs a statement, and returns the row of a name as it is afterwards. */
    private @Nullable Row write(Connection connection, String name, String sql, Object... parameters)
            throws SQLException {
        if (database.dialect() != Dialect.POSTGRESQL) {
            Sql.update(connection, sql, parameters);
            return find(connection, name);
        }
        Row written = Sql.first(connection, PostgresSql.returning(sql, columns()), Leases::row, parameters);
        return written != null ? written : find(connection, name);
    }

    public @Nullable Row find(Connection connection, String name) throws SQLException {
        return Sql.first(connection, "select " + columns() + " from reknit_lease where name = ?", Leases::row, name);
    }

    public @Nullable Row find(Connection connection, long id) throws SQLException {
        return Sql.first(connection, "select " + columns() + " from reknit_lease where id = ?", Leases::row, id);
    }

    private String columns() {
        return "id, token, holder, process, expires, " + database.now();
    }

    public static Row row(ResultSet rows) throws SQLException {
        Holder holder = new Holder(rows.getString(3), rows.getString(4));
        return new Row(rows.getLong(1), rows.getLong(2), holder, rows.getLong(5), rows.getLong(6));
    }

    /** Returns an SQL condition that is always true, and that makes the transaction durable as a side effect. */
    public String durably() {
        return database.dialect().locking() + " is not null";
    }

    /** Frees a lease, unless another holder has it. */
    public void release(Row lease) throws IOException {
        database.execute((connection, again) -> set(connection, lease, "expires = 0"));
    }

    /**
     * Updates the row of an acquisition. The token alone does not identify it after a failover, and a late renewal must
     * not revive a released lease.
     *
     * @return false if the lease was released, taken over or lost
     */
    public boolean set(Connection connection, Row lease, String assignments, Object... values) throws SQLException {
        String own = " where id = ? and token = ? and process like ? and expires > 0";
        Object[] key = {lease.id(), lease.token(), lease.holder().process() + "%"};
        Object[] all = Arrays.copyOf(values, values.length + key.length);
        System.arraycopy(key, 0, all, values.length, key.length);
        return Sql.update(connection, "update reknit_lease set " + assignments + own + " and " + durably(), all) > 0
                // With useAffectedRows, MySQL does not count a row that stays the same.
                || Sql.number(connection, "select count(*) from reknit_lease" + own, key) > 0;
    }

    /**
     * Deletes the rows of locks that have been free and unused for some time. Their tokens are lower than the current
     * clock value, so even a release of Reknit that does not know the floor row issues higher tokens. The floor
     * protects against a clock that is set back.
     *
     * <p>The tokens of per-key locks can run ahead of the clock. One sweep raises the floor above those tokens, and the
     * next sweep deletes their rows.
     */
    void deleteIdleLocks(long idleMillis) throws IOException {
        String free = " from reknit_lease where expires <= " + database.now() + " and name like 'lock %'";
        String keyed = "name like '%" + KeyedLockNames.of("", "%") + "'";
        String idle = free + " and (token <= ? or (token <= ? and " + keyed + "))";
        long limit = database.execute((connection, again) -> Sql.number(connection, "select " + database.now()))
                - idleMillis;
        long earlierFloor = database.execute(
                (connection, again) -> Sql.number(connection, "select token from reknit_lease where name = ?", FLOOR));
        boolean more = true;
        while (more) {
            more = database.execute((connection, again) -> {
                List<String> ids = Sql.list(
                        connection,
                        "select id" + idle + " limit " + SWEEP_BATCH,
                        row -> "" + row.getLong(1),
                        limit,
                        earlierFloor);
                if (!ids.isEmpty()) {
                    raiseFloor(connection, limit);
                    Sql.update(
                            connection,
                            "delete" + idle + " and id in (" + String.join(", ", ids) + ")",
                            limit,
                            earlierFloor);
                }
                return ids.size() == SWEEP_BATCH;
            });
        }
        database.execute((connection, again) -> {
            long highest = Sql.number(connection, "select max(token)" + free + " and " + keyed);
            if (highest > 0) {
                raiseFloor(connection, highest);
            }
            return true;
        });
    }

    private void raiseFloor(Connection connection, long token) throws SQLException {
        if (write(connection, FLOOR, "update reknit_lease set token = greatest(token, ?) where name = ?", token, FLOOR)
                == null) {
            Sql.update(
                    connection,
                    "insert into reknit_lease (name, token, holder, process, expires) values (?, ?, '', '', 0)",
                    FLOOR,
                    token);
        }
    }

    /** Lists the leases that have not expired, by name. */
    public List<Held> held() throws IOException {
        return database.execute((connection, again) -> Sql.list(
                connection,
                "select name, token, holder, expires from reknit_lease where expires > " + database.now()
                        + " and expires < " + FENCED + " order by name",
                row -> new Held(
                        row.getString(1), row.getLong(2), row.getString(3), Instant.ofEpochMilli(row.getLong(4)))));
    }
}
