package dev.reknit.jdbc.shared;

import dev.reknit.jdbc.connection.Database;
import dev.reknit.jdbc.lease.Leases;
import dev.reknit.jdbc.sql.Dialect;
import dev.reknit.jdbc.sql.SqlTexts;

/** The statements by which {@link RowLocks} locks the rows of one store. Thread-safe. */
final class LockStatements {
    private final Database database;
    private final IdleLimit idle;

    /** The statements by their number of rows, for transactions that Reknit keeps alive and for the others. */
    private final SqlTexts<Integer> keptAlive = new SqlTexts<>(rows -> build(rows, true));

    private final SqlTexts<Integer> notKeptAlive = new SqlTexts<>(rows -> build(rows, false));

    LockStatements(Database database, IdleLimit idle) {
        this.database = database;
        this.idle = idle;
    }

    /** Returns the statement whose parameters are the names of the rows; three times, if there are several rows. */
    String byName(int rows, boolean isKeptAlive, long waitMillis) {
        String sql = (isKeptAlive ? keptAlive : notKeptAlive).get(rows);
        return database.dialect() == Dialect.H2 ? sql + " wait " + Math.min(waitMillis, Integer.MAX_VALUE) / 1e3 : sql;
    }

    private String build(int rows, boolean isKeptAlive) {
        long idleMillis = isKeptAlive ? idle.millis() : Math.max(idle.leaseMillis(), database.timeoutMillis());
        String shared = " from reknit_object where name in (?" + ", ?".repeat(rows - 1) + ") and owner = '"
                + ObjectRows.EVERYBODY + "'";
        String sql = "select id, version, since, outbox" + shared + " and "
                + database.dialect().lockingFor(idleMillis, isKeptAlive) + " is not null";
        if (rows > 1) {
            sql += " and (select count(*)" + shared + ") = " + rows + " order by array_position(array[?"
                    + ", ?".repeat(rows - 1) + "], name)";
        }
        sql += " for update";
        return isKeptAlive && database.dialect() == Dialect.POSTGRESQL ? idle.deductingWait(sql) : sql;
    }

    /**
     * Returns the locking statement for the application's transaction in MySQL. At repeatable read, MariaDB locks an
     * entry of the index of names together with the gap before it, so no object could be created in that gap. A lock by
     * the primary key covers only the row.
     */
    static String byId(long id) {
        return "select id, version, since, outbox from reknit_object force index (primary) where id = " + id
                + " and name = ? and owner = '" + ObjectRows.EVERYBODY + "' for update";
    }

    /** Returns PostgreSQL's statement that locks a missing row by inserting it. */
    String insert() {
        return "with lease as (insert into reknit_lease (name, token, holder, process, expires) select ?, 1, '', '', "
                + Leases.FENCED + " where " + database.dialect().lockingFor(idle.millis(), true) + " is not null"
                + " and not exists (select 1 from reknit_object where name = ?) on conflict do nothing returning id)"
                + " insert into reknit_object (id, name, version, owner, movable, outbox) select id, ?, 0, '"
                + ObjectRows.EVERYBODY + "', false, false from lease returning id, version, since, outbox";
    }
}
