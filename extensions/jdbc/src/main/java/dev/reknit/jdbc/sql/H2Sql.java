package dev.reknit.jdbc.sql;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/** The SQL of H2. */
public final class H2Sql implements DialectSql {
    /** Has a row if the transaction has written, except to the table of decisions, which holds its counter. */
    public static final String HAS_WRITTEN = "select 1 from information_schema.locks where session_id = session_id()"
            + " and upper(table_name) <> 'REKNIT_DECISION' and transaction_id() is not null";

    H2Sql() {}

    @Override
    public String now() {
        return "cast(extract(epoch from current_timestamp) * 1000 as bigint)";
    }

    @Override
    public boolean isStandby(Connection connection) {
        return false;
    }

    /** Below this level, H2 takes a separate snapshot of each table. */
    @Override
    public int snapshotIsolation() {
        return Connection.TRANSACTION_SERIALIZABLE;
    }

    @Override
    public List<String> preparedTransactions(Connection connection, String table) {
        try {
            return Sql.run(connection, "select transaction_name from information_schema.in_doubt");
        } catch (SQLException notAllowed) {
            return List.of();
        }
    }

    @Override
    public String share() {
        return "for update";
    }

    @Override
    public String waitingAtMost(String query, long millis) {
        return query + " wait " + Math.min(millis, Integer.MAX_VALUE) / 1e3;
    }
}
