package dev.reknit.jdbc.sql;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.Locale;

/** The supported databases. The SQL of each is in one class, its {@link DialectSql}. */
public enum Dialect {
    POSTGRESQL,

    /** MySQL and MariaDB. */
    MYSQL,

    H2;

    private static final DialectSql OF_POSTGRESQL = new PostgresSql();
    private static final DialectSql OF_MYSQL = new MySqlSql();
    private static final DialectSql OF_H2 = new H2Sql();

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

    public DialectSql sql() {
        return switch (this) {
            case POSTGRESQL -> OF_POSTGRESQL;
            case MYSQL -> OF_MYSQL;
            case H2 -> OF_H2;
        };
    }

    /** Short for {@link DialectSql#now}. */
    public String now() {
        return sql().now();
    }

    /** Short for {@link DialectSql#locking}. */
    public String locking() {
        return sql().locking();
    }

    /** Short for {@link DialectSql#lockingFor}. */
    public String lockingFor(long idleMillis, boolean isKeptAlive) {
        return sql().lockingFor(idleMillis, isKeptAlive);
    }

    /** Short for {@link DialectSql#share}. */
    public String share() {
        return sql().share();
    }

    /** Sets MySQL's idle timeout to 2 seconds, or restores the previous value. */
    public void limitIdleTime(Connection connection, boolean limited) throws SQLException {
        if (this == MYSQL) {
            Sql.execute(connection, limited ? MySqlSql.limitIdleTime(2) : MySqlSql.RESTORE_IDLE_TIME);
        }
    }

    /**
     * Ends a transaction, and stays in its session. In {@code commit()} and {@code rollback()}, a load-balancing driver
     * of MySQL picks another session, so the idle timeout could not be restored in the one that has it.
     */
    public void end(Connection connection, boolean commits) throws SQLException {
        if (this == MYSQL) {
            Sql.execute(connection, commits ? "COMMIT" : "ROLLBACK");
        } else if (commits) {
            connection.commit();
        } else {
            connection.rollback();
        }
    }

    /** Throws a transient exception on a standby. */
    public void checkPrimary(Connection connection) throws SQLException {
        if (sql().isStandby(connection)) {
            throw new SQLException("the server is a standby", "25006");
        }
    }
}
