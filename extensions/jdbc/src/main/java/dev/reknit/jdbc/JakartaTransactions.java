package dev.reknit.jdbc;

import dev.reknit.RefusedCallException;
import dev.reknit.jdbc.connection.DirectConnections.Opener;
import dev.reknit.jdbc.sql.Sql;
import dev.reknit.jdbc.transaction.Coordinator;
import dev.reknit.jdbc.transaction.EnlistingPools;
import dev.reknit.jdbc.transaction.ManagedTransaction;
import dev.reknit.jdbc.transaction.TransactionSource;
import dev.reknit.runtime.atomic.AtomicUnit;
import dev.reknit.runtime.atomic.OuterTransaction;
import dev.reknit.runtime.internal.Unloading;
import dev.reknit.runtime.lock.Lease;
import dev.reknit.runtime.store.StoreException;
import jakarta.transaction.HeuristicMixedException;
import jakarta.transaction.HeuristicRollbackException;
import jakarta.transaction.InvalidTransactionException;
import jakarta.transaction.NotSupportedException;
import jakarta.transaction.RollbackException;
import jakarta.transaction.Status;
import jakarta.transaction.Synchronization;
import jakarta.transaction.SystemException;
import jakarta.transaction.Transaction;
import jakarta.transaction.TransactionManager;
import jakarta.transaction.UserTransaction;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Commits durable objects with the transactions of Jakarta's {@link TransactionManager}. Use it in place of the manager:
 *
 * <pre>{@code
 * AtomicDataSource database = AtomicDataSource.of(pool);      // a pool that enlists its connections
 * JakartaTransactions transactions = JakartaTransactions.of(manager, database);
 *
 * transactions.begin();
 * bank.transfer(ann, bob, 30);                                // an atomic method
 * transactions.commit();
 * }</pre>
 *
 * <p>Any other resource that enlists with the manager takes part in its two-phase commit: further databases, also behind
 * an {@link AtomicDataSource} of their own, and message brokers. After a crash, run the manager's recovery before the
 * first durable object is constructed.
 *
 * <p>An atomic method that is called without a transaction gets one with its first connection.
 * A commit inside the method takes effect when the method returns.
 *
 * <p>Only the thread that has changed objects can roll them back, but a manager reports a timeout on another thread.
 * Transactions must therefore begin and end here. An atomic method in any other transaction of the manager throws a
 * {@link RefusedCallException}. Thread-safe.
 */
public final class JakartaTransactions implements TransactionManager, UserTransaction {
    private final TransactionManager manager;
    private final TransactionSource database;

    /**
     * The transaction that each thread last began or resumed here. Only the manager knows whether it is still current.
     */
    private final ThreadLocal<@Nullable Begun> latest = Unloading.threadLocal();

    private final Map<Transaction, Begun> suspended = new ConcurrentHashMap<>();

    private final EnlistingPools pools;

    private record Begun(Transaction transaction, ManagedTransaction managed) {}

    private JakartaTransactions(TransactionManager manager, TransactionSource database) {
        this.manager = manager;
        this.database = database;
        this.pools = new EnlistingPools(manager);
    }

    /**
     * Wraps a transaction manager.
     *
     * @param database stores the decisions; its pool has to enlist connections with the manager, and needs XA
     *     unless it is the only resource
     * @throws IllegalStateException if the data source has a manager already
     */
    public static JakartaTransactions of(TransactionManager manager, AtomicDataSource database) {
        JakartaTransactions created = new JakartaTransactions(manager, database.source());
        database.source().coordinatedBy(created.new ForDataSource());
        return created;
    }

    /** Returns this thread's transaction; null if it has none that was begun here. */
    private @Nullable ManagedTransaction own() throws SystemException {
        Begun begun = latest.get();
        return begun != null && begun.transaction().equals(manager.getTransaction()) ? begun.managed() : null;
    }

    private boolean isHidden() throws SystemException {
        ManagedTransaction own = own();
        return own != null && own.isHidden();
    }

    /** Like {@link #own}, but throws if the transaction was begun implicitly by an atomic method. */
    private @Nullable ManagedTransaction shown() throws SystemException {
        if (isHidden()) {
            throw new IllegalStateException("this thread has begun no transaction");
        }
        return own();
    }

    @Override
    public void begin() throws NotSupportedException, SystemException {
        ManagedTransaction own = own();
        (own != null && isHidden() ? own : start()).show();
    }

    private ManagedTransaction start() throws NotSupportedException, SystemException {
        AtomicUnit unit = AtomicUnit.current();
        OuterTransaction other = unit == null ? null : unit.outer();
        if (other != null && !(other instanceof ManagedTransaction)) {
            throw new NotSupportedException(
                    unit + " has a " + other.name() + " already, which is not the manager's. Begin this one first");
        }
        if (!pools.resumeReserved()) {
            if (manager.getStatus() == Status.STATUS_NO_TRANSACTION) {
                database.tables().prepareOnce();
            }
            manager.begin();
        }
        Transaction transaction = manager.getTransaction();
        AtomicUnit owner = other == null ? unit : null;
        ManagedTransaction begun = new ManagedTransaction(database, manager, transaction);
        latest.set(new Begun(transaction, begun));
        if (owner != null) {
            begun.join(owner);
        }
        try {
            transaction.registerSynchronization(begun);
        } catch (RollbackException timedOut) {
            // Ignored here, because the commit will report the timeout.
        }
        return begun;
    }

    /**
     * Commits rows and objects.
     *
     * @throws RollbackException if both were rolled back
     * @throws HeuristicMixedException if both were committed, but another resource of the manager may not be
     * @throws SystemException if the outcome is unknown
     */
    @Override
    public void commit()
            throws RollbackException, HeuristicMixedException, HeuristicRollbackException, SystemException {
        ManagedTransaction own = shown();
        if (own == null) {
            manager.commit();
        } else {
            own.commit();
        }
    }

    @Override
    public void rollback() throws SystemException {
        ManagedTransaction own = shown();
        if (own == null) {
            manager.rollback();
        } else {
            own.rollBack();
        }
    }

    /** Suspends the transaction. If it includes objects, this thread can change none until it is resumed. */
    @Override
    public @Nullable Transaction suspend() throws SystemException {
        if (isHidden()) {
            return null;
        }
        ManagedTransaction own = own();
        Transaction transaction = manager.suspend();
        if (own != null) {
            suspended.put(transaction, new Begun(transaction, own));
            own.suspended(true);
        }
        return transaction;
    }

    @Override
    public void resume(@Nullable Transaction transaction) throws InvalidTransactionException, SystemException {
        if (transaction == null && isHidden()) {
            return;
        }
        manager.resume(transaction);
        Begun own = transaction == null ? null : suspended.remove(transaction);
        if (own != null) {
            latest.set(own);
            own.managed().suspended(false);
        }
    }

    @Override
    public int getStatus() throws SystemException {
        return isHidden() ? Status.STATUS_NO_TRANSACTION : manager.getStatus();
    }

    @Override
    public @Nullable Transaction getTransaction() throws SystemException {
        return isHidden() ? null : manager.getTransaction();
    }

    @Override
    public void setRollbackOnly() throws SystemException {
        manager.setRollbackOnly();
    }

    @Override
    public void setTransactionTimeout(int seconds) throws SystemException {
        manager.setTransactionTimeout(seconds);
    }

    private final class ForDataSource implements Coordinator {
        @Override
        public @Nullable OuterTransaction current() {
            try {
                int status = manager.getStatus();
                ManagedTransaction own = own();
                if (status == Status.STATUS_NO_TRANSACTION || status == Status.STATUS_COMMITTED) {
                    return null;
                }
                if (own == null) {
                    throw foreign();
                }
                if (own.isEnding() || own.unit != null) {
                    throw new RefusedCallException(
                            "An atomic method is called in a transaction that is ending, or has objects of another thread."
                                    + " Call it before the commit, on the thread that has begun the transaction");
                }
                enlistDatabase();
                return own;
            } catch (SystemException broken) {
                throw new StoreException(
                        "The transaction manager cannot report whether this thread has a transaction: " + broken + ".",
                        broken);
            }
        }

        /**
         * Enlists the database now. The commit needs this connection for the decision row, and must not wait for a
         * connection while objects are locked.
         */
        private void enlistDatabase() {
            try {
                checkEnlisting();
                database.borrow().close();
            } catch (SQLException unavailable) {
                throw new StoreException(
                        "An atomic method was not called, because its transaction got no connection of " + database
                                + ": " + unavailable.getMessage() + ". Roll it back, and begin again.",
                        unavailable);
            }
        }

        @Override
        public @Nullable Connection connection(TransactionSource source, Opener opener) throws SQLException {
            try {
                ManagedTransaction own = own();
                AtomicUnit unit = AtomicUnit.current();
                int status = manager.getStatus();
                if ((unit == null && status == Status.STATUS_NO_TRANSACTION)
                        || (source != database && !pools.enlists(source))) {
                    return null;
                }
                if (status == Status.STATUS_COMMITTED) {
                    return opener.open();
                }
                if (own != null) {
                    checkEnlisting();
                    return own.connection(source, opener);
                }
                if (unit == null || unit.outer() instanceof ManagedTransaction) {
                    return opener
                            .open(); // If there is an object transaction, the application has suspended the database
                    // transaction.
                }
                if (status != Status.STATUS_NO_TRANSACTION) {
                    throw foreign();
                }
                if (unit.outer() != null) {
                    return null;
                }
                checkEnlisting();
                return start().connection(source, opener);
            } catch (NotSupportedException | SystemException broken) {
                throw EnlistingPools.failed(broken);
            }
        }

        private void checkEnlisting() throws SQLException {
            if (!pools.enlists(database)) {
                throw ManagedTransaction.notEnlisted(database);
            }
        }

        @Override
        public @Nullable Runnable reserve(TransactionSource source, boolean isAtomic, boolean isUser)
                throws SQLException {
            if (!pools.enlists(source)) {
                return null;
            }
            if (source != database && !isUser) {
                // Enlist nothing: a needless branch would force a two-phase commit, or fail for a pool without XA.
                return () -> {};
            }
            return pools.reserve(source, isAtomic, database.tables()::prepareOnce);
        }

        @Override
        public boolean atEnd(Runnable task) {
            try {
                boolean isActive = manager.getStatus() == Status.STATUS_ACTIVE;
                if (isActive) {
                    manager.getTransaction().registerSynchronization(new AtEnd(task));
                }
                return isActive;
            } catch (RollbackException | SystemException | IllegalStateException ending) {
                return false;
            }
        }

        @Override
        public <T> T outside(TransactionSource source, Sql.Work<T> work) throws SQLException {
            return pools.outside(source, work);
        }

        private static RefusedCallException foreign() {
            return new RefusedCallException(
                    "An atomic method cannot take part in this transaction, which the manager has begun without"
                            + " JakartaTransactions. Begin and end it by that; methods with @Transactional may be called within");
        }
    }

    private record AtEnd(Runnable task) implements Synchronization {
        @Override
        public void beforeCompletion() {
            Lease.checkBeforeCommit();
        }

        @Override
        public void afterCompletion(int status) {
            task.run();
        }
    }
}
