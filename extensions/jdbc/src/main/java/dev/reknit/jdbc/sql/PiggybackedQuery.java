package dev.reknit.jdbc.sql;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.function.Consumer;

/**
 * A query for one value that is sent to PostgreSQL after other statements, in their round trip.
 *
 * @param result receives the value once all statements have succeeded
 */
public record PiggybackedQuery(String sql, List<Object> parameters, Consumer<String> result) {
    /** Returns the given statements, followed by this query. */
    public String after(String statements) {
        return SqlTexts.joined(List.of(statements, sql));
    }

    /** Passes on the value, which is the next result of a statement. */
    public void read(Statement statement) throws SQLException {
        statement.getMoreResults();
        try (ResultSet row = statement.getResultSet()) {
            row.next();
            result.accept(row.getString(1));
        }
    }
}
