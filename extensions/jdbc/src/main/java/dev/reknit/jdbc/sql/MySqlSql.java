package dev.reknit.jdbc.sql;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/** The SQL of MySQL and MariaDB. */
public final class MySqlSql implements DialectSql {
    /** Undoes {@link #limitIdleTime}. */
    public static final String RESTORE_IDLE_TIME = "set session wait_timeout = @reknit_wait_timeout";

    /** Returns a text that identifies the server. */
    public static final String SERVER = "select concat_ws(' ', @@hostname, @@port, @@server_id)";

    /** Returns counters that rise with each write of the session. */
    public static final String WRITE_COUNTERS =
            "show session status where variable_name in ('Handler_write', 'Handler_update', 'Handler_delete')";

    /** Returns {@code ON} if the session is read-only. The variable has two names. */
    public static final String READ_ONLY =
            "show session variables where variable_name in ('tx_read_only', 'transaction_read_only')";

    /** Returns 0 if a lock timeout rolls back only the statement. */
    static final String ROLLS_BACK_ON_TIMEOUT = "select @@innodb_rollback_on_timeout + 0";

    MySqlSql() {}

    /** Returns the statement that sets the idle timeout, which belongs to the session rather than the transaction. */
    public static String limitIdleTime(long seconds) {
        return "set @reknit_wait_timeout = @@session.wait_timeout, session wait_timeout = " + seconds;
    }

    /**
     * Returns the statement that locks an object's row in the application's transaction. At repeatable read, MariaDB
     * locks an entry of the index of names together with the gap before it, so no object could be created in that gap.
     * A lock by the primary key covers only the row. The parameter is the object's name.
     */
    public static String lockObject(long id, String owner) {
        return "select id, version, since, outbox from reknit_object force index (primary) where id = " + id
                + " and name = ? and owner = '" + owner + "' for update";
    }

    @Override
    public String now() {
        return "(timestampdiff(microsecond, '1970-01-01', utc_timestamp(3)) div 1000)";
    }

    /** MySQL would let a privileged user write to a standby. */
    @Override
    public boolean isStandby(Connection connection) throws SQLException {
        return Sql.number(connection, "select cast(@@global.read_only as char) not in ('0', 'OFF')") != 0;
    }

    @Override
    public String quote(String identifier) {
        return '`' + identifier.replace("`", "``") + '`';
    }

    @Override
    public String asInteger(String expression) {
        return expression;
    }

    @Override
    public List<String> preparedTransactions(Connection connection, String table) {
        try {
            return Sql.run(connection, "xa recover convert xid");
        } catch (SQLException notMySql) {
            return preparedInMariaDb(connection);
        }
    }

    private static List<String> preparedInMariaDb(Connection connection) {
        try {
            return Sql.run(connection, "xa recover format = 'SQL'");
        } catch (SQLException notAllowed) {
            return List.of();
        }
    }

    @Override
    public String share() {
        return "lock in share mode";
    }

    /** MySQL would otherwise scan a small table, and wait for the rows of other transactions. */
    @Override
    public String byKey(String table) {
        return table + " d force index (primary)";
    }

    @Override
    public String deleteByKey(String table) {
        return "delete d from " + byKey(table);
    }
}
