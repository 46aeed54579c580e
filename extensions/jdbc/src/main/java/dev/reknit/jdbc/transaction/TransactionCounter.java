package dev.reknit.jdbc.transaction;

import dev.reknit.jdbc.sql.DialectSql;
import dev.reknit.jdbc.sql.PiggybackedQuery;
import dev.reknit.jdbc.sql.PostgresSql.Counter;
import dev.reknit.jdbc.sql.Sql;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;

/**
 * A number that is stored inside a transaction, so that every rollback resets it to its value at the savepoint, or to
 * 0. For the thread of the transaction.
 */
sealed interface TransactionCounter {
    /** Returns the number that the transaction has now. */
    long read(Connection connection) throws SQLException;

    /** Sets the number. Returns false if the transaction did not have the expected one. */
    boolean replace(Connection connection, long expected, long next) throws SQLException;

    /** Leaves nothing behind for the commit. Returns false if the transaction did not have the expected number. */
    boolean remove(Connection connection, long expected) throws SQLException;

    /** Returns whether the number is missing although the transaction was not rolled back that far. */
    default boolean wasReset(Connection connection) throws SQLException {
        return false;
    }

    /** Returns whether the counter has revealed that an SQL statement committed the transaction. */
    default boolean wasCommitted() {
        return false;
    }

    /**
     * A setting of PostgreSQL, which needs no privilege, no write and no snapshot. Its local value ends with the
     * transaction. A commit then uncovers the value of the session, and a rollback does not.
     *
     * <p>{@code reset all} empties the setting, as a rollback to the start does. So the setting comes with a lock,
     * which only the rollback releases. It is the weakest lock on a catalog that applications do not query; an advisory
     * lock would need a snapshot.
     */
    final class Setting implements TransactionCounter {
        private static final String COMMITTED = " committed";

        /** Distinguishes this transaction from earlier ones of the session. */
        private final String prefix =
                Long.toHexString(ThreadLocalRandom.current().nextLong()) + " ";

        private boolean wasCommitted;

        @Override
        public long read(Connection connection) throws SQLException {
            return parse(Sql.run(connection, Counter.SHOW).get(0));
        }

        @Override
        public boolean replace(Connection connection, long expected, long next) throws SQLException {
            String set = Counter.set(prefix + next + COMMITTED, prefix + next);
            try (Statement statement = connection.createStatement()) {
                if (!statement.execute(expected == 0 ? set : Counter.SHOW + "; " + set)) {
                    return true;
                }
                try (ResultSet shown = statement.getResultSet()) {
                    return shown.next() && parse(shown.getString(1)) == expected;
                }
            }
        }

        @Override
        public boolean remove(Connection connection, long expected) throws SQLException {
            return read(connection) == expected;
        }

        @Override
        public boolean wasReset(Connection connection) throws SQLException {
            // No rollback reaches behind a commit.
            return wasCommitted || Sql.number(connection, Counter.WAS_RESET) > 0;
        }

        /** Returns a query that sets the number without a check. */
        PiggybackedQuery setting(long number, Consumer<String> done) {
            return new PiggybackedQuery(
                    Counter.SET_BY_QUERY, List.of(prefix + number + COMMITTED, prefix + number), done);
        }

        long parse(String value) {
            if (!value.startsWith(prefix)) {
                return 0;
            }
            wasCommitted |= value.endsWith(COMMITTED);
            return Long.parseLong(value.substring(prefix.length()).replace(COMMITTED, ""));
        }

        @Override
        public boolean wasCommitted() {
            return wasCommitted;
        }
    }

    /** A row of the {@link DecisionTable} that never commits. The variables of MySQL and H2 ignore rollbacks. */
    final class Row implements TransactionCounter {
        private final String table;
        private final DialectSql sql;
        private final String id = "changes " + UUID.randomUUID();

        Row(DecisionTable decisions) {
            this.table = decisions.schema() + ".reknit_decision";
            this.sql = decisions.dialect().sql();
        }

        @Override
        public long read(Connection connection) throws SQLException {
            return Sql.number(connection, "select written from " + table + " where id = ?", id);
        }

        @Override
        public boolean replace(Connection connection, long expected, long next) throws SQLException {
            if (expected == 0) {
                String insert = "insert into " + table + " (id, kept, stores, method, written)";
                return Sql.update(connection, insert + " values (?, false, 0, '', ?)", id, next) == 1;
            }
            String update = "update " + sql.byKey(table) + " set written = ? where id = ? and written = ?";
            return Sql.update(connection, update, next, id, expected) == 1;
        }

        @Override
        public boolean remove(Connection connection, long expected) throws SQLException {
            String delete = sql.deleteByKey(table) + " where id = ? and written = ?";
            return Sql.update(connection, delete, id, expected) == 1;
        }
    }
}
