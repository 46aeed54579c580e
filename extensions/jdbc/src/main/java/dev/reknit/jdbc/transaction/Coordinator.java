package dev.reknit.jdbc.transaction;

import dev.reknit.jdbc.connection.DirectConnections.Opener;
import dev.reknit.jdbc.sql.Sql;
import dev.reknit.runtime.atomic.OuterTransaction;
import dev.reknit.runtime.lock.TransactionWatch;
import java.sql.Connection;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/**
 * A Jakarta transaction manager as the data sources see it. This interface lets the data sources load without Jakarta's
 * classes.
 */
public interface Coordinator extends TransactionWatch {
    /** As {@link dev.reknit.runtime.atomic.Decider#current}. */
    @Nullable
    OuterTransaction current();

    /** Returns a connection in this thread's transaction; null if the manager has no part in it. */
    @Nullable
    Connection connection(TransactionSource source, Opener opener) throws SQLException;

    /**
     * Enlists a connection for a call that is about to lock objects, in the transaction that the call will use.
     *
     * @param isAtomic whether the call begins a transaction if the thread has none
     * @param isUser whether the method is known to use the data source
     * @return a task for the end of the call; null if its connections will not be enlisted
     */
    @Nullable
    Runnable reserve(TransactionSource source, boolean isAtomic, boolean isUser) throws SQLException;

    /** Runs work on a connection that is not enlisted in this thread's transaction. */
    <T> T outside(TransactionSource source, Sql.Work<T> work) throws SQLException;
}
