package dev.reknit.jdbc.sql;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Statements that run in order. PostgreSQL receives many of them in one round trip. Not thread-safe. */
public final class Batch implements Updates {
    /** Keeps the number of parameters far below the protocol's limit. */
    private static final int MAX_PER_ROUND_TRIP = 50;

    private final List<String> statements = new ArrayList<>();
    private final List<List<Object>> parameters = new ArrayList<>();

    private @Nullable PiggybackedQuery piggybackedQuery;

    /** Sets a query that follows the last statement. It is dropped if there is no statement. */
    public Batch with(@Nullable PiggybackedQuery query) {
        piggybackedQuery = query;
        return this;
    }

    @Override
    public void add(String sql, Object... values) {
        statements.add(sql);
        parameters.add(Arrays.asList(values));
    }

    /**
     * Runs the statements, and returns the update count of each.
     *
     * @param rewrite is applied to their text
     */
    public int[] run(Connection connection, Dialect dialect, UnaryOperator<String> rewrite) throws SQLException {
        int[] counts = new int[statements.size()];
        int step = dialect == Dialect.POSTGRESQL ? MAX_PER_ROUND_TRIP : 1;
        for (int from = 0; from < counts.length; from += step) {
            int to = Math.min(counts.length, from + step);
            PiggybackedQuery last = to == counts.length ? piggybackedQuery : null;
            String sql = rewrite.apply(SqlTexts.joined(statements.subList(from, to)));
            List<Object> values = new ArrayList<>();
            parameters.subList(from, to).forEach(values::addAll);
            if (last != null) {
                sql = last.after(sql);
                values.addAll(last.parameters());
            }
            try (PreparedStatement statement = connection.prepareStatement(sql)) {
                Sql.bind(statement, values.toArray());
                statement.execute();
                for (int i = from; i < to; i++) {
                    if (i > from) {
                        statement.getMoreResults();
                    }
                    counts[i] = statement.getUpdateCount();
                }
                if (last != null) {
                    last.read(statement);
                }
            }
        }
        return counts;
    }
}
