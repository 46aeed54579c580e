package dev.reknit.jdbc.transaction;

import dev.reknit.jdbc.sql.Sql;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Rolls back the queries of one part of a transaction, such as a nested atomic call that fails. A query may write, and
 * no database reports which statement did. So a savepoint precedes the first query of each part.
 *
 * <p>A part that has run an update is not rolled back alone: an object-relational mapper may have flushed earlier
 * changes in it, and would not send them again. For the thread of the transaction.
 */
final class QueryScopes {
    /** Stands for a savepoint before the first statement, which needs no round trip. */
    private static final String START = "";

    private final DecidingTransaction transaction;
    private final List<Scope> open = new ArrayList<>(2);

    /** One part of the transaction. Parts can be nested. */
    static final class Scope {
        private @Nullable String savepoint;

        /** The transaction's counter at the savepoint. */
        private long number;

        private boolean ownsSavepoint;
        private boolean isIrreversible;
    }

    QueryScopes(DecidingTransaction transaction) {
        this.transaction = transaction;
    }

    Scope open() {
        Scope opened = new Scope();
        open.add(opened);
        return opened;
    }

    /** @param isFirst whether the transaction is still empty */
    void beforeQuery(boolean isFirst) throws SQLException {
        String shared = isFirst ? START : null;
        for (int depth = 0; depth < open.size(); depth++) {
            Scope each = open.get(depth);
            if (each.savepoint == null && !each.isIrreversible) {
                if (shared == null) {
                    shared = "reknit_" + depth;
                    run("savepoint " + shared);
                    each.ownsSavepoint = true;
                }
                each.savepoint = shared;
                each.number = isFirst ? 0 : transaction.savepoints.number();
            }
        }
    }

    void updated() {
        open.forEach(each -> each.isIrreversible = true);
    }

    /**
     * Abandons the savepoints set so far, because the application's own savepoints may destroy them or depend on them.
     */
    void abandonSavepoints() {
        for (Scope each : open) {
            each.isIrreversible |= each.savepoint != null;
            each.ownsSavepoint = false;
        }
    }

    /**
     * Rolls back the queries of a part of the transaction. Returns false if the statements of the part remain in the
     * transaction.
     */
    boolean rollBack(Scope scope) {
        if (scope.isIrreversible || scope.savepoint == null) {
            return !scope.isIrreversible;
        }
        transaction.mayHaveLostLocks = true;
        transaction.savepoints.resetTo(scope.number);
        try {
            if (scope.savepoint.equals(START)) {
                return transaction.onConnection(connection -> {
                    connection.rollback();
                    return true;
                });
            }
            run("rollback to savepoint " + scope.savepoint);
            return true;
        } catch (SQLException broken) {
            return false;
        }
    }

    void close(Scope scope) {
        if (open.remove(scope) && scope.ownsSavepoint) {
            try {
                run("release savepoint " + scope.savepoint);
            } catch (SQLException aborted) {
                // The commit reports a transaction that has failed.
            }
        }
    }

    private void run(String sql) throws SQLException {
        try {
            transaction.onConnection(connection -> Sql.run(connection, sql));
        } catch (SQLException failure) {
            // The failure may belong to a streamed result, which the driver has read before this statement.
            transaction.failed(failure);
            throw failure;
        }
    }
}
