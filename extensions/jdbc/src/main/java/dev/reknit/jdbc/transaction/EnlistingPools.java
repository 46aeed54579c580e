package dev.reknit.jdbc.transaction;

import dev.reknit.jdbc.sql.Sql;
import jakarta.transaction.InvalidTransactionException;
import jakarta.transaction.NotSupportedException;
import jakarta.transaction.Status;
import jakarta.transaction.SystemException;
import jakarta.transaction.Transaction;
import jakarta.transaction.TransactionManager;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Finds out which pools enlist their connections with a Jakarta manager, and reserves connections in them. Thread-safe.
 */
public final class EnlistingPools {
    private final TransactionManager manager;
    private final Map<TransactionSource, Boolean> known = new ConcurrentHashMap<>();

    /**
     * The transaction that holds the reserved connections of a thread's atomic call. A pool enlists a connection only
     * when it lends it, so the transaction has to exist first. It stays suspended until the call asks for a connection,
     * so that no other resource joins a transaction that may never commit.
     */
    private final ThreadLocal<@Nullable Transaction> reserved = new ThreadLocal<>();

    public EnlistingPools(TransactionManager manager) {
        this.manager = manager;
    }

    /** Returns whether a pool enlists its connections. The first call tests this in an empty transaction of its own. */
    public boolean enlists(TransactionSource source) throws SQLException {
        Boolean enlists = known.get(source);
        if (enlists == null) {
            enlists = probe(source);
            known.put(source, enlists);
        }
        return enlists;
    }

    private boolean probe(TransactionSource source) throws SQLException {
        try {
            Transaction running = manager.suspend();
            try {
                boolean isAutoCommitOutside;
                try (Connection connection = source.borrow()) {
                    isAutoCommitOutside = connection.getAutoCommit();
                    source.tables().prepareForCounter(connection);
                }
                manager.begin();
                try (Connection connection = source.borrow()) {
                    return isAutoCommitOutside
                            ? !Enlistment.isAutoCommit(connection)
                            : Enlistment.isEnlisted(connection);
                } finally {
                    manager.rollback();
                }
            } finally {
                resume(running);
            }
        } catch (NotSupportedException | InvalidTransactionException | SystemException broken) {
            throw failed(broken);
        }
    }

    /**
     * As {@link Coordinator#reserve}, for a pool that enlists.
     *
     * @param beforeBegin runs before a transaction is begun
     */
    public @Nullable Runnable reserve(TransactionSource source, boolean isAtomic, Runnable beforeBegin)
            throws SQLException {
        try {
            if (manager.getStatus() != Status.STATUS_NO_TRANSACTION) {
                source.borrow().close(); // The pool keeps the connection for the transaction.
                return () -> {};
            }
            if (!isAtomic) {
                return null;
            }
            if (!resumeReserved()) {
                beforeBegin.run();
                manager.begin();
            }
            try {
                source.borrow().close();
            } catch (SQLException | RuntimeException unavailable) {
                // The call reports the failure, if it needs the database.
            }
            reserved.set(manager.suspend());
            return this::releaseReserved;
        } catch (NotSupportedException | SystemException broken) {
            throw failed(broken);
        }
    }

    /** Makes the transaction with the reserved connections current. Returns false if there is none that is usable. */
    public boolean resumeReserved() throws SystemException {
        Transaction transaction = reserved.get();
        if (transaction == null
                || transaction.getStatus() != Status.STATUS_ACTIVE
                || manager.getStatus() != Status.STATUS_NO_TRANSACTION) {
            releaseReserved();
            return false;
        }
        reserved.remove();
        try {
            manager.resume(transaction);
            return true;
        } catch (InvalidTransactionException timedOut) {
            return false;
        }
    }

    private void releaseReserved() {
        Transaction unused = reserved.get();
        if (unused != null) {
            reserved.remove();
            try {
                Transaction running = manager.suspend();
                try {
                    manager.resume(unused);
                    manager.rollback();
                } finally {
                    resume(running);
                }
            } catch (InvalidTransactionException | SystemException | IllegalStateException ended) {
                // The reserved transaction is empty, and the manager's timeout ends it at the latest.
            }
        }
    }

    /** As {@link Coordinator#outside}. */
    public <T> T outside(TransactionSource source, Sql.Work<T> work) throws SQLException {
        releaseReserved(); // The reserved transaction may hold the pool's last connection.
        try {
            Transaction running = manager.suspend();
            try (Connection connection = source.borrow()) {
                return work.run(connection);
            } finally {
                resume(running);
            }
        } catch (InvalidTransactionException | SystemException broken) {
            throw failed(broken);
        }
    }

    private void resume(@Nullable Transaction suspended) throws InvalidTransactionException, SystemException {
        if (suspended != null) {
            manager.resume(suspended);
        }
    }

    /** Converts a failure of the manager for a caller of JDBC. */
    public static SQLException failed(Exception cause) {
        return new SQLException("the transaction manager has failed: " + cause, cause);
    }
}
