package dev.reknit.jdbc.transaction;

import dev.reknit.runtime.atomic.Decider;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.UUID;
import java.util.function.UnaryOperator;
import javax.sql.DataSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;

/** Seeded defects of the commit protocol, each of which the crash tests must find. */
enum Defect {
    NONE,
    /** Commits the decision before the objects are prepared. */
    COMMITS_EARLY,
    NEVER_ASKS,
    /** Looks for the row, and lets the transaction commit later. */
    DOES_NOT_WAIT,
    DELETES_THE_ABORT_ROW;

    DataSource on(DataSource pool) {
        return this != COMMITS_EARLY
                ? pool
                : new DelegatingDataSource(pool) {
                    @Override
                    public Connection getConnection() throws SQLException {
                        Connection real = super.getConnection();
                        return WatchedStatement.proxy(
                                Connection.class,
                                (self, method, given) -> WatchedStatement.forward(
                                        self,
                                        real,
                                        method,
                                        given,
                                        (step, sql) -> {
                                            if (step != WatchedStatement.Step.BEFORE_QUERY
                                                    && Arrays.toString(given).contains("(?, true,")) {
                                                real.commit();
                                            }
                                        },
                                        failure -> {}));
                    }
                };
    }

    UnaryOperator<Decider> in(DataSource database) {
        return this == NONE
                ? null
                : real -> WatchedStatement.proxy(
                        Decider.class,
                        (self, method, given) -> method.getName().equals("isCommitted")
                                ? isKept(real, new JdbcTemplate(database), (UUID) given[0])
                                : method.invoke(real, given));
    }

    private boolean isKept(Decider real, JdbcTemplate sql, UUID unit) {
        String row = " from reknit_decision where id = '" + unit + "'";
        return switch (this) {
            case NEVER_ASKS -> false;
            case DOES_NOT_WAIT -> !sql.queryForList("select 1" + row).isEmpty();
            case DELETES_THE_ABORT_ROW -> {
                boolean is = real.isCommitted(unit);
                sql.update("delete" + row + " and not kept");
                yield is;
            }
            default -> real.isCommitted(unit);
        };
    }
}
