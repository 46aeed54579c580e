package dev.reknit.jdbc.transaction;

import dev.reknit.jdbc.sql.Dialect;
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

    private static final String COUNTERS =
            "show session status where variable_name in ('Handler_write', 'Handler_update', 'Handler_delete')";

    private static final String READ_ONLY =
            "show session variables where variable_name in ('tx_read_only', 'transaction_read_only')";

    /** Ignores the row of a {@link TransactionCounter}. */
    private static final String WRITTEN_IN_H2 = "select 1 from information_schema.locks where session_id = session_id()"
            + " and upper(table_name) <> 'REKNIT_DECISION' and transaction_id() is not null";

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
        return new WriteProbe(Sql.run(connection, COUNTERS));
    }

    boolean hasBaseline() {
        return !baseline.isEmpty();
    }

    /** @throws SQLException also if a failed statement has aborted the transaction */
    Answer ask(Connection connection) throws SQLException {
        return switch (Dialect.of(connection)) {
            case POSTGRESQL -> isAssigned(connection);
            case H2 -> Sql.run(connection, WRITTEN_IN_H2).isEmpty() ? Answer.ONLY_READ : Answer.WROTE;
            case MYSQL -> {
                if (baseline.isEmpty()) {
                    yield Sql.run(connection, READ_ONLY).contains("ON") ? Answer.ONLY_READ : Answer.UNKNOWN;
                }
                yield baseline.equals(Sql.run(connection, COUNTERS)) ? Answer.ONLY_READ : Answer.WROTE;
            }
        };
    }

    private static Answer isAssigned(Connection connection) throws SQLException {
        return Sql.run(connection, "select 1 where txid_current_if_assigned() is not null")
                        .isEmpty()
                ? Answer.ONLY_READ
                : Answer.WROTE;
    }
}
