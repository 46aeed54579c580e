package dev.reknit.jdbc.shared;

import dev.reknit.jdbc.connection.Database;
import dev.reknit.jdbc.lease.Leases;
import dev.reknit.jdbc.sql.Dialect;
import dev.reknit.jdbc.sql.MySqlSql;
import dev.reknit.jdbc.sql.PostgresSql;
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
        return database.dialect().sql().waitingAtMost(sql, waitMillis);
    }

    private String build(int rows, boolean isKeptAlive) {
        long idleMillis = isKeptAlive ? idle.millis() : Math.max(idle.leaseMillis(), database.timeoutMillis());
        String shared = " from reknit_object where name in (?" + ", ?".repeat(rows - 1) + ") and owner = '"
                + ObjectRows.EVERYBODY + "'";
        String sql = "select id, version, since, outbox" + shared + " and "
                + database.dialect().lockingFor(idleMillis, isKeptAlive) + " is not null";
        if (rows > 1) {
            sql += " and (select count(*)" + shared + ") = " + rows + PostgresSql.inOrderOfNames(rows);
        }
        sql += " for update";
        return isKeptAlive && database.dialect() == Dialect.POSTGRESQL ? idle.deductingWait(sql) : sql;
    }

    /** Returns the locking statement for the application's transaction in MySQL. */
    static String byId(long id) {
        return MySqlSql.lockObject(id, ObjectRows.EVERYBODY);
    }

    /** Returns PostgreSQL's statement that locks a missing row by inserting it. */
    String insert() {
        String locking = database.dialect().lockingFor(idle.millis(), true);
        return PostgresSql.insertObject(ObjectRows.EVERYBODY, Leases.FENCED, locking);
    }
}
