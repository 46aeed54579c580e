package dev.reknit.jdbc.workflow;

import dev.reknit.RefusedCallException;
import dev.reknit.jdbc.connection.Database;
import dev.reknit.jdbc.sql.Sql;
import dev.reknit.jdbc.sql.SqlAdvice;
import dev.reknit.jdbc.sql.Table;
import dev.reknit.jdbc.transaction.DecidingTransaction;
import dev.reknit.jdbc.transaction.JoinedTransaction;
import dev.reknit.jdbc.transaction.TransactionSource;
import dev.reknit.jdbc.transaction.WatchedStatement;
import dev.reknit.runtime.atomic.AtomicUnit;
import dev.reknit.runtime.atomic.Deciders;
import dev.reknit.runtime.internal.TransactionFailures;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.workflow.internal.store.RunStore;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Writes the rows of runs in the application's transaction, so that they commit with its rows and objects. */
final class RunTransactions {
    private final Database database;
    private final UUID store;
    private final RunStore.Outages outages;
    private final Map<TransactionSource, Boolean> reachesStore = new ConcurrentHashMap<>();

    RunTransactions(Database database, UUID store, RunStore.Outages outages) {
        this.outages = outages;
        this.database = database;
        this.store = store;
    }

    /** Returns whether this thread is in an atomic call or a transaction. */
    boolean isActive() {
        return AtomicUnit.current() != null
                || Deciders.of(database.environment()).current() != null;
    }

    /**
     * Runs statements in the transaction of this thread. Begins a transaction if an atomic call has none yet.
     *
     * @param isStep whether all objects that commit with the transaction have to be shared
     */
    <T> T join(boolean isStep, Sql.Work<T> work) {
        AtomicUnit unit = AtomicUnit.current();
        try {
            if (unit == null) {
                return withoutTransaction(work);
            }
            TransactionSource source = source(unit);
            if (DecidingTransaction.find(unit, source) != null) {
                return write(unit, source, isStep, work);
            }
            try (Connection connection = source.getConnection()) {
                connection.clearWarnings(); // The first use joins the object transaction.
                return write(unit, source, isStep, work);
            }
        } catch (SQLException e) {
            throw failed(e);
        }
    }

    /** Throws unless a data source of the application reaches the store. For use in an atomic call. */
    void checkJoinable() {
        try {
            source(Objects.requireNonNull(AtomicUnit.current()));
        } catch (SQLException e) {
            throw failed(e);
        }
    }

    /** Returns whether a data source is known to reach the store. */
    boolean hasReached(TransactionFailures.Source source) {
        return source instanceof TransactionSource known && reachesStore.getOrDefault(known, false);
    }

    private StoreException failed(SQLException cause) {
        StoreException failure =
                new StoreException("Cannot write a run in " + database + ": " + SqlAdvice.on(cause) + ".", cause);
        // The application may have made its transaction unusable, for example read-only, and would do so again.
        boolean isOfTransaction = String.valueOf(cause.getSQLState()).startsWith("25");
        return SqlAdvice.isPassing(cause) && !isOfTransaction ? outages.note(failure) : failure;
    }

    private <T> T withoutTransaction(Sql.Work<T> work) throws SQLException {
        if (!(Deciders.of(database.environment()).current() instanceof DecidingTransaction current)
                || !reaches(current.source, current)) {
            throw otherDatabase();
        }
        return current instanceof JoinedTransaction joined
                ? work.run(joined.applicationView())
                : current.onConnection(work);
    }

    private <T> T write(AtomicUnit unit, TransactionSource source, boolean isStep, Sql.Work<T> work)
            throws SQLException {
        DecidingTransaction transaction = DecidingTransaction.find(unit, source);
        if (transaction == null) {
            throw otherDatabase();
        }
        try {
            transaction.on(WatchedStatement.Step.BEFORE_UPDATE, "");
        } catch (SQLException e) {
            if (e.getSQLState() != null) {
                throw e;
            }
            throw new RefusedCallException("Cannot write a run in " + database + ": " + e.getMessage());
        }
        transaction.needsSharedObjects |= isStep;
        return transaction.onConnection(work);
    }

    private TransactionSource source(AtomicUnit unit) throws SQLException {
        List<TransactionSource> all = new ArrayList<>(TransactionSource.all(database.environment()));
        if (unit.outer() instanceof DecidingTransaction first) {
            all.add(0, first.source);
        }
        SQLException unreachable = null;
        for (TransactionSource each : all) {
            if (each.isOfStore() && unreachable != null) {
                break; // That pool may lead to the store, and the rows that a step writes to it must commit with the
                // run.
            }
            try {
                if (reaches(each, DecidingTransaction.find(unit, each))) {
                    return each;
                }
            } catch (SQLException e) {
                unreachable = e;
            }
        }
        if (unreachable != null) {
            throw unreachable;
        }
        throw otherDatabase();
    }

    /**
     * Returns whether a data source reaches the store. Uses the open transaction if there is one, because the pool may
     * have no second connection.
     */
    private boolean reaches(TransactionSource source, @Nullable DecidingTransaction open) throws SQLException {
        Boolean known = reachesStore.get(source);
        if (known == null) {
            Sql.Work<Boolean> probe = connection -> Table.RUN_STORE.exists(connection)
                    && Sql.number(connection, "select count(*) from reknit_run_store where id = ?", store) > 0;
            known = open == null ? source.outside(probe) : open.onConnection(probe);
            reachesStore.put(source, known);
        }
        return known;
    }

    private RefusedCallException otherDatabase() {
        return new RefusedCallException(
                "A run in " + database + " can commit only with a transaction in the same database and schema."
                        + " Pass a pool for them to AtomicDataSource.of at startup, and write to other databases in a step"
                        + " that is not atomic");
    }
}
