package dev.reknit.jdbc.shared;

import dev.reknit.jdbc.sql.PiggybackedQuery;
import dev.reknit.jdbc.sql.Sql;
import dev.reknit.runtime.atomic.AtomicUnit;
import dev.reknit.runtime.atomic.OuterTransaction;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/**
 * Finds the application's transaction for an atomic call, if that transaction can access the tables of a shared store.
 */
@FunctionalInterface
public interface ApplicationTransactions {
    /**
     * Returns the database transaction, after beginning it if necessary; null if the store has to use a
     * transaction of its own.
     */
    @Nullable
    Joined join(AtomicUnit unit) throws SQLException;

    /** Called when the store closes. */
    default void close() {}

    /**
     * A transaction that the application or its object transaction commits. For use only by the thread of the object
     * transaction.
     */
    interface Joined {
        OuterTransaction transaction();

        /** Runs statements of the store. Their text has to be {@linkplain #qualify qualified}. */
        <T> T run(Sql.Work<T> work) throws SQLException;

        /**
         * Prefixes the store's tables in a statement with their schema, because the transaction may use another schema.
         */
        String qualify(String sql);

        /** Returns a query of the transaction to send with the next locking statement, if it has one. */
        @Nullable
        PiggybackedQuery withLock();

        /** Returns a query of the transaction to send with the store's writes, if it has one. */
        @Nullable
        PiggybackedQuery withWrites();

        /** Counts the transaction as a writer. */
        void willWrite() throws SQLException;

        /** Adds a check that runs before the commit if a savepoint rollback may have released row locks. */
        void onLostLocks(Runnable check);
    }
}
