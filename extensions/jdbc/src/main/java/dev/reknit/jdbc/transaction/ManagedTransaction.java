package dev.reknit.jdbc.transaction;

import dev.reknit.jdbc.connection.Connections;
import dev.reknit.jdbc.sql.Sql;
import dev.reknit.runtime.atomic.AtomicUnit;
import dev.reknit.runtime.atomic.Participant;
import dev.reknit.runtime.atomic.PendingUnit;
import dev.reknit.runtime.store.StoreException;
import jakarta.transaction.HeuristicMixedException;
import jakarta.transaction.HeuristicRollbackException;
import jakarta.transaction.RollbackException;
import jakarta.transaction.Status;
import jakarta.transaction.Synchronization;
import jakarta.transaction.SystemException;
import jakarta.transaction.Transaction;
import jakarta.transaction.TransactionManager;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A transaction of Jakarta's manager. The objects are no resource of it: they are prepared before it is asked to commit, so with one database it commits in one
 * phase and writes no log. For the thread that has it; the manager may call back on any.
 */
public final class ManagedTransaction extends DecidingTransaction implements Synchronization {
    private final TransactionManager manager;
    private final Transaction transaction;

    /** Whether the program has begun it and not ended it. One of an atomic method is there before and after. */
    private boolean shown;

    private volatile boolean ending;

    /** What the manager said of resources besides the database, which has committed. */
    private @Nullable HeuristicMixedException mixed;

    public ManagedTransaction(TransactionSource source, TransactionManager manager, Transaction transaction) {
        super(source);
        this.statements = 1; // Only the manager may roll it back as a whole.
        this.manager = manager;
        this.transaction = transaction;
    }

    // ---- what the program does

    public boolean isShown() {
        return shown;
    }

    public void show() {
        shown = true;
    }

    public boolean isEnding() {
        return ending;
    }

    /** A connection whose statements are counted. */
    public Connection connection(JoinedConnection.Opener opener) throws SQLException {
        Connection connection = enlisted(opener);
        return WatchedStatement.proxy(
                Connection.class,
                (self, method, given) ->
                        WatchedStatement.forward(self, connection, method, given, this::on, this::failed));
    }

    @Override
    public <T> T onConnection(Sql.Work<T> work) throws SQLException {
        try (Connection connection = enlisted(source.target()::getConnection)) {
            return source.bounded(connection, work);
        }
    }

    /** A mapper writes when the manager commits, which is too late to ask. */
    @Override
    boolean mayHaveWritten() {
        return true;
    }

    private Connection enlisted(JoinedConnection.Opener opener) throws SQLException {
        Connection connection = opener.open();
        boolean isEnlisted = false;
        try {
            isEnlisted = !connection.getAutoCommit();
        } finally {
            if (!isEnlisted) {
                Connections.drop(connection);
            }
        }
        if (!isEnlisted) {
            throw new SQLException("a connection of " + source
                    + " commits by itself within a transaction of the manager. Use a pool that enlists"
                    + " its connections, such as Agroal with its integration for Narayana");
        }
        return connection;
    }

    public void commit()
            throws RollbackException, HeuristicMixedException, HeuristicRollbackException, SystemException {
        if (unit == null) {
            ending = true;
            manager.commit();
        } else if (pending != null) {
            commit(free(pending));
        } else if (manager.getStatus() == Status.STATUS_ACTIVE && !isRolledBack) {
            shown = false;
        } else {
            shown = false;
            isRolledBack = true;
            throw new RollbackException("the transaction of " + unit + " was marked for rollback, or has timed out");
        }
    }

    private void commit(PendingUnit free) throws RollbackException, HeuristicMixedException, SystemException {
        try {
            free.commit();
        } catch (RuntimeException failure) {
            if (failure instanceof CommitUnknownException) {
                throw (SystemException) new SystemException(failure.getMessage()).initCause(failure);
            }
            throw failure.getCause() instanceof RollbackException own
                    ? own
                    : (RollbackException) new RollbackException(failure.getMessage()).initCause(failure);
        }
        if (mixed != null) {
            throw mixed;
        }
    }

    public void rollBack() throws SystemException {
        if (unit == null) {
            ending = true;
            manager.rollback();
        } else if (pending != null) {
            free(pending).takeBack();
        } else {
            shown = false;
            isRolledBack = true;
        }
    }

    private static PendingUnit free(PendingUnit pending) {
        if (!pending.isFree()) {
            throw new IllegalStateException(
                    "the transaction has durable objects in it. End it on the thread that has called " + pending.unit()
                            + ", when all atomic and checkpointed methods have returned");
        }
        return pending;
    }

    /** What a thread changes belongs to its unit, so nothing may be changed for another transaction meanwhile. */
    public void suspended(boolean is) {
        if (unit != null) {
            unit.refuseCalls(
                    is
                            ? "the transaction of " + unit
                                    + " is suspended, and objects cannot take part in a second one. Call it before or after"
                            : null);
        }
    }

    // ---- what the manager does by itself

    @Override
    public void beforeCompletion() {
        if (unit != null && !ending) {
            throw new IllegalStateException("the transaction of " + unit
                    + " was to commit without its objects. Commit it by JakartaTransactions, which has begun it");
        }
        ending = true;
    }

    /** After a timeout this is another thread, and the objects are taken back when their own ends the transaction. */
    @Override
    public void afterCompletion(int status) {
        PendingUnit left = pending;
        if (!ending && left != null && left.isFree()) {
            ending = true;
            left.takeBack();
        }
    }

    // ---- what becomes of the unit

    @Override
    public void returned() {}

    @Override
    public boolean begin(AtomicUnit of, List<Participant> others) {
        if (pending == null && shown) {
            throw leftOpen(of);
        }
        try {
            if (!transaction.equals(manager.getTransaction()) || transaction.getStatus() != Status.STATUS_ACTIVE) {
                throw new StoreException(
                        of
                                + " was rolled back, because its transaction was marked for rollback, has timed out, or is suspended.",
                        null);
            }
            if (!others.isEmpty() || statements > 1) {
                beginDeciding(of, others);
            }
            return true;
        } catch (SQLException | SystemException failure) {
            throw notCommitted(of, failure);
        }
    }

    /** A manager may report an unanswered commit as a rollback, so the decision row counts if there is one. */
    @Override
    public void commit(AtomicUnit of) {
        ending = true;
        of.refuseCalls(
                "the transaction of " + of + " is committing. Call it before or after, and not in a Synchronization");
        try {
            manager.commit();
        } catch (RollbackException
                | HeuristicMixedException
                | HeuristicRollbackException
                | SystemException
                | RuntimeException failure) {
            boolean isRefused = failure instanceof RollbackException && !CommitUnknownException.isUnanswered(failure);
            if ((isRefused && !hasDecisionRow()) || hasFailed(of, failure)) {
                throw notCommitted(of, failure);
            }
            mixed = failure instanceof HeuristicMixedException some ? some : null;
        } finally {
            of.refuseCalls(null);
        }
    }

    private static StoreException notCommitted(AtomicUnit of, Exception why) {
        return new StoreException(of + " was rolled back, because its transaction did not commit: " + why + ".", why);
    }

    /** It always decides, so it has either ended or is to roll back. */
    @Override
    void dismiss(boolean commits) {
        if (ending) {
            return;
        }
        ending = true;
        try {
            if (transaction.equals(manager.getTransaction())) {
                manager.rollback();
            } else {
                transaction.rollback();
            }
        } catch (SystemException | RuntimeException broken) {
            // Nobody will commit it, so the database rolls it back.
        }
    }
}
