package dev.reknit.jdbc.sql;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.Locale;

/** The supported databases, and the SQL in which they differ. */
public enum Dialect {
    POSTGRESQL,

    /** MySQL and MariaDB. */
    MYSQL,

    H2;

    private static final String DURABLE = "case current_setting('synchronous_commit') when 'remote_apply' then ''"
            + " else set_config('synchronous_commit', 'on', true) end";

    /** @throws SQLException if the database is not supported */
    public static Dialect of(Connection connection) throws SQLException {
        String product = connection.getMetaData().getDatabaseProductName();
        return switch (product) {
            case "PostgreSQL" -> POSTGRESQL;
            case "MySQL", "MariaDB" -> MYSQL;
            case "H2" -> H2;
            default ->
                throw new SQLFeatureNotSupportedException(
                        product + " is not supported. Use PostgreSQL, MariaDB, MySQL or H2", "0A000");
        };
    }

    /** Returns the name of the resource with the DDL. */
    String schema() {
        return "schema-" + name().toLowerCase(Locale.ROOT) + ".sql";
    }

    /** Returns an expression for the server's time in ms since 1970. It may be that of the transaction's start. */
    public String now() {
        return switch (this) {
            case POSTGRESQL -> "cast(extract(epoch from clock_timestamp()) * 1000 as bigint)";
            case MYSQL -> "(timestampdiff(microsecond, '1970-01-01', utc_timestamp(3)) div 1000)";
            case H2 -> "cast(extract(epoch from current_timestamp) * 1000 as bigint)";
        };
    }

    /**
     * Returns a non-null expression that every writing transaction evaluates. In PostgreSQL it raises {@code
     * synchronous_commit} to at least {@code on}, and has the server end the transaction of a client that is paused or
     * cut off, whose row locks would block all others. Both are local to the transaction, as PgBouncer requires.
     */
    public String locking() {
        return this != POSTGRESQL
                ? "0"
                : "(set_config('idle_in_transaction_session_timeout', '2000', true) || " + DURABLE + ")";
    }

    /**
     * As {@link #locking}, for a transaction that stays open while the application runs. A shorter limit of the session
     * stays in force, unless Reknit keeps the transaction alive itself.
     */
    public String lockingFor(long idleMillis, boolean isKeptAlive) {
        String limit = "set_config('idle_in_transaction_session_timeout', '" + idleMillis + "', true)";
        String unlessShorter = "case when cast(current_setting('idle_in_transaction_session_timeout') as interval)"
                + " between '1 ms' and '" + idleMillis + " ms' then '' else " + limit + " end";
        return this != POSTGRESQL ? "0" : "(" + (isKeptAlive ? limit : unlessShorter) + " || " + DURABLE + ")";
    }

    /**
     * Sets MySQL's idle timeout to 2 seconds, or restores the previous value. In MySQL, this timeout belongs to the
     * session rather than the transaction.
     */
    public void limitIdleTime(Connection connection, boolean limited) throws SQLException {
        if (this == MYSQL) {
            Sql.execute(
                    connection,
                    limited
                            ? "set @reknit_wait_timeout = @@session.wait_timeout, session wait_timeout = 2"
                            : "set session wait_timeout = @reknit_wait_timeout");
        }
    }

    /** Returns the clause by which a query blocks updates of its rows until the transaction ends. */
    public String share() {
        return switch (this) {
            case POSTGRESQL -> "for share";
            case MYSQL -> "lock in share mode";
            case H2 -> "for update";
        };
    }

    /** Throws a transient exception on a standby. MySQL would let a privileged user write there. */
    public void checkPrimary(Connection connection) throws SQLException {
        String query = this == POSTGRESQL
                ? "select cast(pg_is_in_recovery() as int)"
                : "select cast(@@global.read_only as char) not in ('0', 'OFF')";
        if (this != H2 && Sql.number(connection, query) != 0) {
            throw new SQLException("the server is a standby", "25006");
        }
    }
}
