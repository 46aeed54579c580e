package dev.reknit.jdbc.sql;

import java.sql.Connection;
import java.sql.SQLException;

/** Receives statements that change rows, and runs them at once or later. */
@FunctionalInterface
public interface Updates {
    void add(String sql, Object... parameters) throws SQLException;

    /** Runs each statement at once. */
    static Updates on(Connection connection) {
        return (sql, parameters) -> Sql.update(connection, sql, parameters);
    }
}
