package dev.reknit.jdbc.transaction;

import dev.reknit.jdbc.connection.Connections;
import dev.reknit.jdbc.connection.DirectConnections.Opener;
import dev.reknit.jdbc.sql.Sql;
import dev.reknit.runtime.atomic.AtomicUnit;
import dev.reknit.runtime.atomic.Participant;
import dev.reknit.runtime.atomic.PendingTransaction;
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
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A transaction of a Jakarta manager. The objects are not one of its XA resources: they prepare before the manager is
 * asked to commit, and the decision row commits with the branch of the first data source. So with one database, the
 * manager commits in one phase and writes no log. For the transaction's thread; the manager may call back on any.
 */
public final class ManagedTransaction extends DecidingTransaction implements Synchronization {
    /** How the application sees the transaction. It may alternate between the first two phases. */
    private enum Phase {
        /** It belongs to an atomic method, and the application has not begun it yet, or has already ended it. */
        HIDDEN,
        /** The application has begun it, and not yet ended it. */
        SHOWN,
        /** The manager is committing it or rolling it back, or has done so. This phase is final. */
        ENDING
    }

    private final TransactionManager manager;
    private final Transaction transaction;
    private final Map<TransactionSource, EnlistedBranch> branches = new LinkedHashMap<>(2);

    private volatile Phase phase = Phase.HIDDEN;
    /** The manager's report that the decision has committed, but another resource may not have. */
    private @Nullable HeuristicMixedException mixed;

    public ManagedTransaction(TransactionSource source, TransactionManager manager, Transaction transaction) {
        super(source);
        this.statements = 1; // Only the manager may roll back this transaction as a whole.
        this.manager = manager;
        this.transaction = transaction;
    }

    // ---- calls of the application

    public boolean isHidden() {
        return phase == Phase.HIDDEN;
    }

    public void show() {
        assert phase == Phase.HIDDEN : phase;
        phase = Phase.SHOWN;
    }

    private void hide() {
        assert phase != Phase.HIDDEN;
        if (phase == Phase.SHOWN) { // A Synchronization may call commit or rollback while the transaction is ending.
            phase = Phase.HIDDEN;
        }
    }

    public boolean isEnding() {
        return phase == Phase.ENDING;
    }

    /** Returns an enlisted connection whose statements are tracked. */
    public Connection connection(TransactionSource of, Opener opener) throws SQLException {
        Connection connection = enlisted(of, opener);
        DecidingTransaction branch = isOf(of) ? this : branches.computeIfAbsent(of, this::newBranch);
        return WatchedStatement.proxy(
                Connection.class,
                (self, method, given) -> branch.forward(self, connection, method, given, branch::on, branch::failed));
    }

    private EnlistedBranch newBranch(TransactionSource of) {
        EnlistedBranch branch = new EnlistedBranch(of, this);
        add(branch);
        return branch;
    }

    @Override
    boolean commitsWith(TransactionSource other) {
        return isOf(other) || branches.containsKey(other);
    }

    @Override
    public <T> T onConnection(Sql.Work<T> work) throws SQLException {
        return onEnlisted(source, work);
    }

    static <T> T onEnlisted(TransactionSource of, Sql.Work<T> work) throws SQLException {
        try (Connection connection = enlisted(of, of::borrow)) {
            return of.bounded(connection, work);
        }
    }

    /**
     * Returns true, because an object-relational mapper writes during the commit, after the last chance to ask the
     * database.
     */
    @Override
    boolean mayHaveWritten() {
        return true;
    }

    private static Connection enlisted(TransactionSource of, Opener opener) throws SQLException {
        boolean _ = of.order().noteUse();
        Connection connection = opener.open();
        boolean isEnlisted = false;
        try {
            isEnlisted = !Enlistment.isAutoCommit(connection);
        } finally {
            if (!isEnlisted) {
                Connections.drop(connection);
            }
        }
        if (!isEnlisted) {
            throw notEnlisted(of);
        }
        return connection;
    }

    /** Returns the failure for a pool that the manager does not control. */
    public static SQLException notEnlisted(TransactionSource of) {
        return new SQLException("a connection of " + of + " does not take part in the transaction of the manager."
                + " Use a pool that enlists its connections, such as Agroal with its integration for Narayana");
    }

    public void commit()
            throws RollbackException, HeuristicMixedException, HeuristicRollbackException, SystemException {
        if (unit == null) {
            phase = Phase.ENDING;
            manager.commit();
        } else if (pending != null) {
            commit(free(pending));
        } else if (manager.getStatus() == Status.STATUS_ACTIVE && !isRolledBack()) {
            hide();
        } else {
            hide();
            markRolledBack();
            throw new RollbackException("the transaction of " + unit + " was marked for rollback, or has timed out");
        }
    }

    private void commit(PendingTransaction free) throws RollbackException, HeuristicMixedException, SystemException {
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
            phase = Phase.ENDING;
            manager.rollback();
        } else if (pending != null) {
            free(pending).rollBack();
        } else {
            hide();
            markRolledBack();
        }
    }

    private static PendingTransaction free(PendingTransaction pending) {
        if (!pending.isFree()) {
            throw new IllegalStateException(
                    "the transaction has durable objects in it. End it on the thread that has called "
                            + pending.transaction() + ", when all atomic and checkpointed methods have returned");
        }
        return pending;
    }

    /**
     * Records whether the transaction is suspended. While it is, changes of objects are rejected: they would join this
     * thread's object transaction, and thus the suspended transaction.
     */
    public void suspended(boolean is) {
        if (unit != null) {
            unit.refuseCalls(
                    is
                            ? "the transaction of " + unit
                                    + " is suspended, and objects cannot take part in a second one. Call it before or after"
                            : null);
        }
    }

    // ---- callbacks of the manager

    @Override
    public void beforeCompletion() {
        if (unit != null && !isEnding()) {
            throw new IllegalStateException("the transaction of " + unit
                    + " was to commit without its objects. Commit it by JakartaTransactions, which has begun it");
        }
        phase = Phase.ENDING;
    }

    /**
     * After a timeout this runs on another thread. The objects then roll back when their thread ends the transaction.
     */
    @Override
    public void afterCompletion(int status) {
        PendingTransaction left = pending;
        if (!isEnding() && left != null && left.isFree()) {
            phase = Phase.ENDING;
            left.rollBack();
        }
    }

    // ---- calls of the object transaction

    @Override
    public void returned() {}

    @Override
    void checkCanCommit(AtomicUnit of) {
        if (pending == null && phase == Phase.SHOWN) {
            throw leftOpen(of);
        }
        try {
            if (!transaction.equals(manager.getTransaction()) || transaction.getStatus() != Status.STATUS_ACTIVE) {
                throw new StoreException(
                        of
                                + " was rolled back, because its transaction was marked for rollback, has timed out, or is suspended.",
                        null);
            }
        } catch (SystemException failure) {
            throw notCommitted(of, failure);
        }
    }

    @Override
    public boolean begin(AtomicUnit of, List<Participant> others) {
        try {
            if (!others.isEmpty() || statements > 1) {
                beginDeciding(of, others);
            }
            for (EnlistedBranch each : branches.values()) {
                each.beginDeciding(of, List.of()); // PostgreSQL would report an aborted branch as prepared.
            }
            return true;
        } catch (SQLException failure) {
            throw notCommitted(of, failure);
        }
    }

    /**
     * Commits through the manager. A manager may report an unanswered commit as a rollback, so the decision row
     * determines the outcome if there is such a row.
     */
    @Override
    public void commit(AtomicUnit of) {
        phase = Phase.ENDING;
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
            if ((isRefused && !recordsOutcome()) || hasFailed(of, failure)) {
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

    /**
     * Rolls back, unless the transaction is already ending. A managed transaction always decides its object
     * transaction, so it never commits here.
     */
    @Override
    void dismiss(boolean commits) {
        if (isEnding()) {
            return;
        }
        phase = Phase.ENDING;
        try {
            if (transaction.equals(manager.getTransaction())) {
                manager.rollback();
            } else {
                transaction.rollback();
            }
        } catch (SystemException | RuntimeException broken) {
            // Nobody will commit the transaction, so the database rolls it back.
        }
    }
}
