package dev.reknit.jdbc.transaction;

import dev.reknit.jdbc.sql.Sql;
import dev.reknit.runtime.atomic.OuterTransaction;
import dev.reknit.runtime.lock.TransactionWatch;
import java.sql.Connection;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/** A transaction manager as its data source sees it, which has to work without the classes of Jakarta. */
public interface Coordinator extends TransactionWatch {
    /** As {@link dev.reknit.runtime.atomic.Decider#current}. */
    @Nullable
    OuterTransaction current();

    /** A connection in the transaction of this thread; null if the manager has none for it. */
    @Nullable
    Connection connection(JoinedConnection.Opener opener) throws SQLException;

    /** Runs work on a connection that is not enlisted in the transaction of this thread. */
    <T> T outside(Sql.Work<T> work) throws SQLException;
}
