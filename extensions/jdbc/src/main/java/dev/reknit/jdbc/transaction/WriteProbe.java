package dev.reknit.jdbc.transaction;

import dev.reknit.jdbc.sql.Dialect;
import dev.reknit.jdbc.sql.H2Sql;
import dev.reknit.jdbc.sql.MySqlSql;
import dev.reknit.jdbc.sql.PostgresSql;
import dev.reknit.jdbc.sql.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.List;

/**
 * Asks the database whether the current transaction has written. Row locks count as writes. Immutable.
 *
 * @param baseline MySQL's session counters at the start of the transaction; empty if they were not read
 */
record WriteProbe(List<String> baseline) {
    /** For a transaction whose start was not observed. */
    static final WriteProbe LATE = new WriteProbe(List.of());

    enum Answer {
        WROTE,
        ONLY_READ,
        UNKNOWN
    }

    /**
     * Returns whether the baseline has to be read at the start of a transaction. Does not fail for an unsupported
     * database, whose connections still work outside of atomic calls.
     */
    static boolean isNeededAtStart(Connection connection) throws SQLException {
        try {
            return Dialect.of(connection) == Dialect.MYSQL;
        } catch (SQLFeatureNotSupportedException unsupported) {
            return false;
        }
    }

    /** Reads the baseline, before the first statement of a transaction. */
    static WriteProbe atStart(Connection connection) throws SQLException {
        return new WriteProbe(Sql.run(connection, MySqlSql.WRITE_COUNTERS));
    }

    boolean hasBaseline() {
        return !baseline.isEmpty();
    }

    /** @throws SQLException also if a failed statement has aborted the transaction */
    Answer ask(Connection connection) throws SQLException {
        return switch (Dialect.of(connection)) {
            case POSTGRESQL -> byQuery(connection, PostgresSql.HAS_WRITTEN);
            case H2 -> byQuery(connection, H2Sql.HAS_WRITTEN);
            case MYSQL -> {
                if (baseline.isEmpty()) {
                    yield Sql.run(connection, MySqlSql.READ_ONLY).contains("ON") ? Answer.ONLY_READ : Answer.UNKNOWN;
                }
                yield baseline.equals(Sql.run(connection, MySqlSql.WRITE_COUNTERS)) ? Answer.ONLY_READ : Answer.WROTE;
            }
        };
    }

    private static Answer byQuery(Connection connection, String hasWritten) throws SQLException {
        return Sql.run(connection, hasWritten).isEmpty() ? Answer.ONLY_READ : Answer.WROTE;
    }
}
