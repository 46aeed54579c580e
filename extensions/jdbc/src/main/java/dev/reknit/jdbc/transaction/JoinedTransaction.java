package dev.reknit.jdbc.transaction;

import dev.reknit.jdbc.connection.Connections;
import dev.reknit.jdbc.connection.NetworkDeadline;
import dev.reknit.jdbc.sql.Dialect;
import dev.reknit.jdbc.sql.MySqlSql;
import dev.reknit.jdbc.sql.Sql;
import dev.reknit.runtime.atomic.AtomicUnit;
import dev.reknit.runtime.atomic.Participant;
import dev.reknit.runtime.atomic.PendingTransaction;
import dev.reknit.runtime.state.HeldLocks;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A transaction that is committed through its connection, as with plain JDBC, Spring and Hibernate.
 *
 * <p>If the application began the transaction before the first atomic method, the transaction ends the object
 * transaction. Otherwise it belongs to the atomic method, and a commit by the application takes effect when the method
 * returns. For the thread of the object transaction.
 */
public final class JoinedTransaction extends DecidingTransaction {
    static final String NOT_COMMITTED =
            "a connection was closed with uncommitted changes. Call commit() or rollback() before close()";

    private final JoinedConnection owner;
    private BooleanSupplier isSuspendedBySpring = () -> false;
    private final Connection connection;
    private final Thread thread = Thread.currentThread();

    /** The connection on which the application has begun a transaction, if any. */
    private @Nullable JoinedConnection user;

    /**
     * The scope of the application's transaction, if that transaction is inside the atomic method and declared
     * read-only.
     */
    private QueryScopes.@Nullable Scope readOnly;

    /** The counts at the application's last commit, or at the start of its transaction. */
    private long committedUpdates;

    private long committedStatements = -1;

    /** Whether the application has committed inside an atomic method that is still running. */
    private boolean isToCommit;

    /** Whether a shared store writes its objects in this transaction. */
    boolean hasStoreWrites;

    private boolean over;

    JoinedTransaction(TransactionSource source, JoinedConnection owner, Connection connection) throws SQLException {
        super(source);
        this.owner = owner;
        this.connection = connection;
        this.isExposed = owner.isExposed();
        this.statements = owner.isUsed() || isExposed ? 1 : 0;
        this.updates = owner.hasUpdated() ? 1 : 0;
        connection.setAutoCommit(false);
    }

    /**
     * Prepares the decision table and starts the write probe, both of which are possible only before the first
     * statement.
     */
    void start() throws SQLException {
        if (statements == 0) {
            source.tables().prepare(connection);
            owner.startProbe();
        }
    }

    /** Returns the connection as the application sees it, which tracks its statements. */
    public Connection applicationView() {
        return WatchedStatement.proxy(Connection.class, owner);
    }

    Connection connection() {
        return connection;
    }

    @Override
    public <T> T onConnection(Sql.Work<T> work) throws SQLException {
        return source.bounded(connection, work);
    }

    @Override
    <T> T withoutCounting(Sql.Work<T> work) throws SQLException {
        return onConnection(updates > 0 ? work : own -> owner.withoutCounting(own, work));
    }

    @Override
    Dialect dialect() throws SQLException {
        return Dialect.of(connection);
    }

    @Override
    boolean mayHaveWritten() throws SQLException {
        return updates > 0 || hasStoreWrites || (statements > 0 && owner.ask() != WriteProbe.Answer.ONLY_READ);
    }

    void atEnd(Runnable task) {
        owner.atReturn(task);
    }

    boolean isOver() {
        return over || unit == null;
    }

    /** Returns whether this transaction belongs to an atomic method of another thread. */
    boolean isOfAnotherThread() {
        return pending == null && thread != Thread.currentThread();
    }

    /** Lets a connection share this transaction, unless the application has begun a second one on it. */
    boolean admit(JoinedConnection other) {
        if (!other.isInTransaction() || other == user) {
            return true;
        }
        if (user != null && user.isInTransaction() && (pending != null || user.isManaged())) {
            return pending == null && !other.isManaged();
        }
        closeReadOnly();
        user = other;
        committedUpdates = updates;
        committedStatements = -1;
        readOnly = other.isDeclaredReadOnly() ? scopes.open() : null;
        return true;
    }

    private void closeReadOnly() {
        if (readOnly != null) {
            scopes.close(readOnly);
            readOnly = null;
        }
    }

    /**
     * Lets the first transaction that writes end the object transaction. This one has only read, and continues by
     * itself.
     */
    void handOver(JoinedTransaction writer) throws SQLException {
        PendingTransaction ending = Objects.requireNonNull(pending);
        savepoints.clear();
        writer.join(ending.transaction());
        writer.attach(ending);
        if (isRolledBack()) {
            writer.markRolledBack();
        }
        ending.transaction().replaceOuter(writer);
        leaveGroup();
        if (isToCommit || isRolledBack()) {
            dismiss(!isRolledBack());
        }
        over = true;
    }

    // ---- calls of the application

    /**
     * Releases the row locks of a shared store, because the isolation level cannot change once they are taken. The
     * commit compares the versions instead. Later calls of the method lock their objects in the store's own
     * transaction.
     */
    void beforeIsolationChange() throws SQLException {
        if (hasOnlyLocks()) {
            source.isolatingMethods().add(Objects.requireNonNull(unit).site());
            mayHaveLostLocks = true;
            savepoints.resetTo(0);
            complete(false);
        }
    }

    void commit(JoinedConnection by) throws SQLException {
        if (!isOfMethod()) {
            end(by, true);
            return;
        }
        checkNotRolledBack();
        closeReadOnly();
        committedUpdates = updates;
        committedStatements = statements;
        isToCommit |= by == user;
    }

    void rollBack(JoinedConnection by) throws SQLException {
        if (!isOfMethod()) {
            end(by, false);
        } else if (by == user && readOnly != null && scopes.rollBack(readOnly)) {
            commit(by);
        } else if (!isRolledBack() && (by.isActive() || statements != committedStatements)) {
            // The condition excludes a rollback right after a commit, as in a finally block, because such a rollback
            // has nothing to undo.
            markRolledBack();
            scopes.abandonSavepoints();
            savepoints.resetTo(0);
            try {
                complete(false);
            } catch (SQLException refused) {
                throw rollbackFailed(new SQLException(
                        "the rollback of " + unit + " failed: " + refused.getMessage()
                                + ". If Jakarta's manager owns the transaction, begin it with JakartaTransactions",
                        refused.getSQLState(),
                        refused));
            }
        }
    }

    /**
     * Handles the closing of a connection. This does not count as a rollback, because a pool with auto-commit off hands
     * out connections that nobody commits.
     */
    void closing(JoinedConnection by) throws SQLException {
        if (by != user || !by.isInTransaction() || isRolledBack()) {
            return;
        }
        if (isOfMethod()) {
            if (updates > committedUpdates && (by.isExplicit() || pending != null)) {
                Objects.requireNonNull(unit).setRollbackOnly(NOT_COMMITTED);
            }
            commit(by);
            return;
        }
        boolean onlyRead = false;
        try {
            onlyRead = !mayHaveWritten();
        } finally {
            end(by, onlyRead);
        }
        if (!onlyRead && (updates == 0 || !by.isExplicit())) {
            throw new SQLException(unit + " was rolled back: " + NOT_COMMITTED, "25001");
        }
    }

    private boolean isOfMethod() {
        return pending == null || pending.transaction().isCalling();
    }

    private void end(JoinedConnection by, boolean commits) throws SQLException {
        PendingTransaction ending = Objects.requireNonNull(pending);
        if (by != user) {
            if (!commits) {
                ending.transaction()
                        .setRollbackOnly("another connection that shares its transaction has called rollback()");
            }
            return;
        }
        if (!ending.isFree()) {
            throw new SQLException(
                    thread == Thread.currentThread()
                            ? "the transaction has durable objects in it, and cannot end inside a checkpointed method."
                                    + " End it after that has returned"
                            : "the transaction has durable objects in it, and only the thread that has changed them"
                                    + " can end it: " + thread + HeldLocks.joinAdvice(ending.transaction()));
        }
        try {
            if (commits) {
                ending.commit();
            } else {
                ending.rollBack();
            }
        } catch (NotCommittedException failure) {
            throw failure.reason();
        } catch (RuntimeException failure) {
            if (failure instanceof CommitUnknownException) {
                throw new SQLException(failure.getMessage(), "08007", failure);
            }
            if (failure.getCause() instanceof SQLTransactionRollbackException conflict) {
                throw new SQLTransactionRollbackException(failure.getMessage(), conflict.getSQLState(), failure);
            }
            throw new SQLException(failure.getMessage(), null, failure);
        }
    }

    // ---- calls of the object transaction

    @Override
    public void attach(PendingTransaction to) {
        super.attach(to);
        user = owner;
        owner.joins(this);
        isSuspendedBySpring = source.watchSuspension();
    }

    @Override
    public boolean isSuspended() {
        return pending != null && owner.isSuspended();
    }

    @Override
    public @Nullable String innerTransactionRefusal() {
        return pending == null || inner(pending.transaction()) == null ? null : splitRefusal(pending.transaction());
    }

    /**
     * Returns the connection of a transaction that must end before this one, or null. Only Spring knows that: any other
     * second connection may stay open until this transaction has committed.
     */
    private @Nullable JoinedConnection inner(AtomicUnit of) {
        JoinedConnection latest = source.latest();
        return latest != null && latest.isSecondTransactionOf(of) && isSuspendedBySpring.getAsBoolean() ? latest : null;
    }

    private static String splitRefusal(AtomicUnit of) {
        return "the call is in an inner transaction (REQUIRES_NEW), but " + of.site() + " has locked objects in the"
                + " outer one, and they cannot commit apart. Change them in the first transaction, or after that. If"
                + " that method only queries, mark it @Checkpointed(readOnly = true); in a shared store, the"
                + " outer transaction must be read-only too" + HeldLocks.JOIN_ADVICE;
    }

    @Override
    public void returned() {
        PendingTransaction ending = pending;
        if (ending != null && isRolledBack()) {
            ending.rollBack();
        } else if (ending != null && isToCommit) {
            ending.commit();
        } else if (ending != null) {
            JoinedConnection inner = inner(ending.transaction());
            if (inner != null && inner.hasRowsAndCallsOf(ending.transaction())) {
                ending.transaction().failCall(splitRefusal(ending.transaction()));
            }
        }
    }

    @Override
    public boolean begin(AtomicUnit of, List<Participant> others) {
        if (pending == null && updates > committedUpdates && user != null && user.isExplicit()) {
            throw leftOpen(of);
        }
        try {
            if (mayHaveWritten()) {
                beginDeciding(of, others);
                limitIdleTime(MySqlSql.limitIdleTime(10));
                return true;
            }
            complete(true);
            giveBack();
            dismissAll(true);
            return false;
        } catch (SQLException failure) {
            throw new NotCommittedException(of, failure);
        }
    }

    @Override
    void commit(AtomicUnit of) {
        try {
            complete(true);
        } catch (SQLException failure) {
            if (isRefused(of, failure)) {
                throw new NotCommittedException(of, failure);
            }
        }
        giveBack();
    }

    /**
     * Returns whether the database has definitely refused a commit. A successful rollback alone does not show that,
     * because the driver may have replaced the session.
     */
    private boolean isRefused(AtomicUnit of, SQLException failure) {
        try {
            complete(false);
            if (CommitUnknownException.isRefusal(failure, knownDialect())) {
                return true;
            }
        } catch (SQLException broken) {
            // The outcome has to be looked up in another session.
        }
        Connections.drop(connection); // The pool may have no other connection for the lookup.
        return hasFailed(of, failure);
    }

    private void complete(boolean commits) throws SQLException {
        try (NetworkDeadline deadline = source.deadline(connection)) {
            if (recordsOutcome()) { // The session may have a limit on its idle time.
                knownDialect().end(connection, commits);
            } else if (commits) {
                connection.commit();
            } else {
                connection.rollback();
            }
        }
    }

    @Override
    void dismiss(boolean commits) {
        if (!over) {
            try {
                complete(commits);
            } catch (SQLException broken) {
                Connections.drop(connection); // Restoring auto-commit could commit the transaction.
            }
            giveBack();
        }
    }

    private void giveBack() {
        over = true;
        try {
            try {
                limitIdleTime(MySqlSql.RESTORE_IDLE_TIME);
            } finally {
                owner.returned(connection);
            }
        } catch (SQLException broken) {
            // The next use of the connection reports the failure.
        }
    }

    /**
     * Limits the idle time of a MySQL session that records an outcome. The lookup waits for its rows, so MySQL must not
     * keep the session of a lost client for hours.
     */
    private void limitIdleTime(String statement) throws SQLException {
        if (recordsOutcome() && Dialect.of(connection) == Dialect.MYSQL) {
            onConnection(own -> Sql.run(own, statement));
        }
    }
}
