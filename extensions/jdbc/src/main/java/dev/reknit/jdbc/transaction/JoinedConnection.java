package dev.reknit.jdbc.transaction;

import dev.reknit.jdbc.connection.DirectConnections.Opener;
import dev.reknit.jdbc.sql.Sql;
import dev.reknit.jdbc.transaction.WatchedStatement.Step;
import dev.reknit.runtime.atomic.AtomicUnit;
import dev.reknit.runtime.internal.TransactionFailures.Reason;
import dev.reknit.runtime.lock.Lease;
import dev.reknit.runtime.state.CrossProcessLock;
import dev.reknit.runtime.state.HeldLocks;
import dev.reknit.runtime.state.UndoLog;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A connection as the application sees it. Outside of object transactions it forwards to a connection of the pool.
 * Inside one, all connections of a data source share that of the {@link JoinedTransaction}. The exception is a second
 * transaction that the application begins during the first: it runs <em>alone</em>, on its own connection.
 */
public final class JoinedConnection implements InvocationHandler {
    private static final String SPLIT = "objects were changed in a second transaction while the first had"
            + " objects in it, and they cannot commit apart. Change them in the first transaction, or after that"
            + HeldLocks.JOIN_ADVICE;

    private final TransactionSource source;
    private final Opener opener;
    private final List<Runnable> atEnd = new ArrayList<>();
    private @Nullable Connection own;
    private @Nullable AtomicInteger openOfThread;
    private @Nullable JoinedTransaction joined;
    private @Nullable BooleanSupplier isAfterCompletion;
    private Mode mode = Mode.AUTO_COMMIT;
    private Progress progress = Progress.BEGUN;
    private Start began = Start.now();
    private WriteProbe probe = WriteProbe.LATE;
    private boolean isDeclaredReadOnly;
    private boolean isExposed;
    private boolean closed;

    /** Whether auto-commit was turned off in code that Spring runs without a transaction. */
    private boolean beganWithoutSpring;

    /** The {@link #exactChanges} at the start of the application's transaction. */
    private long exactChangesBefore;

    /** Whether auto-commit is off, and who has turned it off. */
    private enum Mode {
        AUTO_COMMIT,
        /** The pool has turned auto-commit off. The application may be unaware of this, and never commit. */
        POOL_DEFAULT,
        /**
         * The pool has turned auto-commit off, and the application has checked the setting, as transaction managers do.
         */
        CHECKED,
        EXPLICIT
    }

    /** How far the application's transaction has come. */
    private enum Progress {
        ENDED,
        BEGUN,
        USED,
        UPDATED
    }

    /**
     * The progress of the thread's object transaction when a transaction began. All objects of an object transaction
     * commit together, so the rows of its later calls must not commit or roll back separately.
     *
     * @param unit null if the thread had no object transaction
     */
    private record Start(@Nullable AtomicUnit unit, long committedCalls, long joinedChanges, boolean isInCall) {
        private static final Start OUTSIDE = new Start(null, 0, 0, false);

        static Start now() {
            AtomicUnit unit = AtomicUnit.current();
            return unit == null
                    ? OUTSIDE
                    : new Start(unit, unit.committedCalls(), unit.joinedChanges(), unit.isCalling());
        }
    }

    private JoinedConnection(TransactionSource source, Opener opener) {
        this.source = source;
        this.opener = opener;
    }

    /**
     * Opens a connection for the application. Takes no connection from the pool if the current object transaction
     * already has one.
     */
    static Connection open(TransactionSource source, Opener opener) throws SQLException {
        JoinedConnection opened = new JoinedConnection(source, opener);
        boolean autoCommit = DecidingTransaction.find(AtomicUnit.current(), source) instanceof JoinedTransaction
                ? !source.beginsTransactions()
                : source.opened(opened.own());
        opened.openOfThread = source.order().opened();
        if (!autoCommit) {
            opened.mode = Mode.POOL_DEFAULT;
            opened.begin();
        }
        return WatchedStatement.proxy(Connection.class, opened);
    }

    @Override
    public @Nullable Object invoke(Object self, Method method, @Nullable Object @Nullable [] given) throws Throwable {
        Object first = given == null ? null : given[0];
        switch (method.getName()) {
            case "equals":
                return self == first;
            case "hashCode":
                return System.identityHashCode(self);
            case "toString":
                return "connection of " + source;
            case "isClosed":
                return closed;
            case "getAutoCommit":
                mode = mode == Mode.POOL_DEFAULT ? Mode.CHECKED : mode;
                return mode == Mode.AUTO_COMMIT;
            case "setAutoCommit":
                try {
                    setAutoCommit(Boolean.TRUE.equals(first));
                } catch (SQLException failure) {
                    if (Boolean.FALSE.equals(first)) {
                        source.noteIfOutage(failure, Reason.NO_CONNECTION);
                    }
                    throw failure;
                }
                return null;
            case "setReadOnly":
                isDeclaredReadOnly = Boolean.TRUE.equals(first);
                if (AtomicUnit.current() != null && (free() == null || isDeclaredReadOnly)) {
                    // Ignore the hint: it concerns only a part of the database transaction, and must not
                    // apply to the rest.
                    return null;
                }
                break;
            case "commit", "rollback":
                if (first == null) {
                    if (!isAfterCompletion()) {
                        isAfterCompletion = source.watchCompletion();
                    }
                    end(method.getName().equals("commit"));
                    return null;
                }
                changingSession(true);
                break;
            case "setSavepoint", "releaseSavepoint":
                changingSession(true);
                break;
            case "setTransactionIsolation":
                JoinedTransaction running = transaction();
                if (running != null) {
                    running.beforeIsolationChange();
                }
                break;
            case "setSchema", "setCatalog":
                changingSession(false);
                break;
            case "close", "abort":
                close();
                return null;
            default:
                break;
        }
        JoinedTransaction transaction = transaction();
        Connection connection = transaction == null ? own() : transaction.connection();
        WatchedStatement.Watcher watcher = (step, sql) -> on(connection, step, sql);
        return transaction == null
                ? WatchedStatement.forward(self, connection, method, given, watcher, this::failed)
                : transaction.forward(self, connection, method, given, watcher, this::failed);
    }

    // ---- statements

    private void changingSession(boolean isSavepoint) throws SQLException {
        JoinedTransaction transaction = transaction();
        advance(Progress.USED);
        if (transaction != null) {
            transaction.statements++;
            transaction.markUsed();
            if (isSavepoint) {
                transaction.scopes.abandonSavepoints();
            }
        }
    }

    private void on(Connection connection, Step step, CharSequence sql) throws SQLException {
        JoinedTransaction transaction = transaction();
        isExposed |= step == Step.EXPOSED;
        if (transaction == null) {
            if ((step == Step.BEFORE_QUERY || step == Step.BEFORE_EXECUTE) && isInTransaction() && !isUsed()) {
                startProbe();
            }
            onAlone(step);
        } else if (connection != transaction.connection()) {
            throw new SQLException(transaction + " uses another connection than the one on which this statement was"
                    + " prepared. Prepare it within the method");
        } else {
            transaction.on(step, sql);
        }
        advance(step.isUpdate() ? Progress.UPDATED : Progress.USED);
    }

    private void failed(SQLException failure) {
        if (joined != null && !joined.isOver()) {
            joined.failed(failure);
        }
    }

    private void advance(Progress to) {
        if (mode != Mode.AUTO_COMMIT && to.compareTo(progress) > 0) {
            progress = to;
        }
    }

    /** Checks a statement that the current object transaction has no transaction for. */
    private void onAlone(Step step) throws SQLException {
        AtomicUnit unit = AtomicUnit.current();
        if (unit == null || !(unit.outer() instanceof DecidingTransaction deciding)) {
            return;
        }
        DecidingTransaction same = DecidingTransaction.find(unit, source);
        if (same instanceof JoinedTransaction) {
            return;
        }
        if (same != null) {
            throw new SQLException(
                    "this connection was taken before the transaction of " + unit + " began. Take it within");
        }
        boolean isApart = mode == Mode.AUTO_COMMIT || began.unit() == unit;
        if (isApart && hasNoAtomicCalls(unit) && !(source.isPrimary() && deciding.source.isPrimary())) {
            return; // The application has not asked for these rows to commit with the other database.
        }
        if (step.isUpdate() || (step == Step.WAS_QUERY && isInTransaction() && ask() == WriteProbe.Answer.WROTE)) {
            deciding.checkNoOtherWriter(source, step);
            if (isInTransaction() && deciding instanceof JoinedTransaction reader) {
                JoinedTransaction writer = new JoinedTransaction(source, this, own());
                reader.handOver(writer);
                writer.on(Step.WAS_UPDATE, "");
            }
        }
    }

    /** Reads the baseline for {@link WriteProbe} only where assuming a write would cause a rollback. */
    void startProbe() throws SQLException {
        if (source.isOneOfSeveral() || mode == Mode.POOL_DEFAULT) {
            probe = WriteProbe.isNeededAtStart(own()) ? source.bounded(own(), WriteProbe::atStart) : WriteProbe.LATE;
        }
    }

    /** Runs writes of Reknit that {@link #ask} is to ignore. */
    <T> T withoutCounting(Connection connection, Sql.Work<T> work) throws SQLException {
        boolean isClean = probe.hasBaseline() && probe.ask(connection) == WriteProbe.Answer.ONLY_READ;
        T result = work.run(connection);
        if (isClean) {
            probe = WriteProbe.atStart(connection);
        }
        return result;
    }

    WriteProbe.Answer ask() throws SQLException {
        return source.bounded(own(), probe::ask);
    }

    // ---- joining

    private Connection own() throws SQLException {
        Connection known = own;
        if (known == null) {
            known = opener.open();
            own = known;
            if (mode != Mode.AUTO_COMMIT) {
                known.setAutoCommit(false);
            }
        }
        return known;
    }

    /**
     * Returns the transaction that this connection shares, after joining the current object transaction if necessary;
     * null if the connection runs alone.
     */
    private @Nullable JoinedTransaction transaction() throws SQLException {
        if (closed) {
            throw new SQLException("the connection is closed", "08003");
        }
        JoinedTransaction live = live();
        AtomicUnit unit = AtomicUnit.current();
        if (live != null && live.isOfAnotherThread()) {
            throw new SQLException("the connection belongs to " + live + ", which is running on another thread."
                    + " A pool has to be within the AtomicDataSource, and not around it");
        }
        if (live != null || unit == null) {
            return live;
        }
        DecidingTransaction found = DecidingTransaction.find(unit, source);
        if (found == null && canEndWith(unit)) {
            beginIn(unit);
        } else if (found instanceof JoinedTransaction shared
                && !shared.isOver()
                && !isUsed()
                && !(hasNoAtomicCalls(unit) && shared.isSuspended())
                && shared.admit(this)) {
            joined = shared;
            atEnd.forEach(shared::atEnd);
            atEnd.clear();
        }
        return joined;
    }

    private void beginIn(AtomicUnit unit) throws SQLException {
        try {
            JoinedTransaction begun = new JoinedTransaction(source, this, own());
            begun.join(unit);
            begun.admit(this);
            joined = begun;
            begun.start();
        } catch (SQLException failure) {
            source.noteIfOutage(failure, Reason.NO_CONNECTION);
            throw failure;
        }
    }

    /** Returns whether an object transaction exists only because of {@code joinTransactions}. */
    private static boolean hasNoAtomicCalls(AtomicUnit unit) {
        return !unit.isCalling() && unit.committedCalls() == unit.joinedChanges();
    }

    /**
     * Returns whether this connection's transaction can end together with an object transaction. It cannot if it is in
     * a second database and code outside of the atomic method will end it.
     */
    private boolean canEndWith(AtomicUnit unit) {
        if (unit.outer() == null || mode == Mode.AUTO_COMMIT) {
            return unit.isCalling();
        }
        return unit.outer() instanceof JoinedTransaction first
                && (first.pending == null || (began.unit() == unit && began.isInCall()));
    }

    private @Nullable JoinedTransaction live() {
        if (joined != null && joined.isOver()) {
            if (joined.connection() != own) {
                progress = Progress.ENDED;
            }
            joined = null;
        }
        return joined;
    }

    private boolean isAfterCompletion() {
        return isAfterCompletion != null && isAfterCompletion.getAsBoolean();
    }

    /**
     * Returns the application's transaction, for the object transaction of an atomic method that is called inside that
     * transaction. Returns null in the callbacks that Spring runs after a transaction: they still get the transaction's
     * connection, but nothing will commit it again.
     */
    @Nullable
    JoinedTransaction begunTransaction() throws SQLException {
        JoinedTransaction begun = live();
        if (begun == null && isAfterCompletion()) {
            if (isUsed()) {
                endAlone(true); // A failure of the method must not undo the callback's earlier statements.
            }
            mode = Mode.POOL_DEFAULT;
            return null;
        }
        if (begun == null) {
            begun = new JoinedTransaction(source, this, own());
            begun.start();
        }
        return begun;
    }

    void joins(JoinedTransaction transaction) {
        joined = transaction;
        advance(Progress.BEGUN);
    }

    /** Returns the underlying connection; null if there is none or a running object transaction has borrowed it. */
    private @Nullable Connection free() {
        JoinedTransaction transaction = live();
        return transaction != null && transaction.connection() == own ? null : own;
    }

    /** Reclaims the underlying connection from a transaction that has ended. */
    void returned(Connection connection) throws SQLException {
        ended();
        if (closed) {
            connection.close();
        } else {
            connection.setAutoCommit(mode == Mode.AUTO_COMMIT);
        }
    }

    // ---- transaction boundaries

    private void begin() {
        beganWithoutSpring = source.isWithoutTransaction();
        exactChangesBefore = exactChanges();
        source.begun(this);
    }

    /** Returns whether Spring runs the current code without a transaction, and this one began before that code. */
    boolean isSuspended() {
        return !beganWithoutSpring && source.isWithoutTransaction();
    }

    private void setAutoCommit(boolean on) throws SQLException {
        boolean changes = on != (mode == Mode.AUTO_COMMIT);
        JoinedTransaction transaction = live();
        if (changes && on && (transaction == null ? isUsed() : !transaction.isRolledBack())) {
            end(true);
        }
        mode = on ? Mode.AUTO_COMMIT : Mode.EXPLICIT;
        if (changes) {
            if (on) {
                source.ended(this);
            } else {
                begin();
            }
            Connection free = free();
            if (free != null) {
                free.setAutoCommit(on);
            }
            ended();
        }
        advance(Progress.BEGUN);
        if (transaction != null && !transaction.isOver()) {
            transaction.admit(this);
        } else if (!on && began.isInCall()) {
            JoinedTransaction _ = transaction();
        }
    }

    private void end(boolean commits) throws SQLException {
        JoinedTransaction transaction = transaction();
        if (transaction == null) {
            endAlone(commits);
        } else if (commits) {
            transaction.commit(this);
        } else {
            transaction.rollBack(this);
        }
        progress = Progress.ENDED;
    }

    private void endAlone(boolean commits) throws SQLException {
        try {
            String refusal = isSplit(commits) ? SPLIT : Lease.lost();
            if (commits && refusal == null) {
                own().commit();
                return;
            }
            own().rollback();
            if (commits) {
                throw new SQLTransactionRollbackException("the transaction was rolled back: " + refusal, "40000");
            }
        } finally {
            ended();
        }
    }

    /**
     * Marks the current object transaction rollback-only if it has objects of this transaction, and their outcomes
     * could differ.
     */
    private boolean isSplit(boolean commits) {
        AtomicUnit unit = AtomicUnit.current();
        if (unit == null || unit != began.unit() || !isInTransaction()) {
            return false;
        }
        boolean is = unit.committedCalls() != began.committedCalls()
                && (!commits || (isManaged() && unit.joinedChanges() != began.joinedChanges()) || mayHaveWritten());
        is |= isSecondTransactionOf(unit) && exactChanges() != exactChangesBefore;
        if (is) {
            unit.setRollbackOnly(SPLIT);
        }
        return is;
    }

    /** Returns a hash that shows direct edits of parts, which no call counts. */
    private static long exactChanges() {
        UndoLog log = UndoLog.current();
        CrossProcessLock.Completion shared =
                AtomicUnit.current() == null ? null : CrossProcessLock.Completion.current();
        return log == null || shared == null ? 0 : shared.hashOfExactChanges(log);
    }

    /**
     * Returns whether this connection runs alone, in a transaction that the application began during an object
     * transaction.
     */
    boolean isSecondTransactionOf(AtomicUnit unit) {
        return began.unit() == unit && isManaged() && isActive() && live() == null;
    }

    /** Returns whether this transaction has both updated rows, and added calls to an object transaction. */
    boolean hasRowsAndCallsOf(AtomicUnit unit) {
        return hasUpdated() && unit.committedCalls() != began.committedCalls();
    }

    private boolean mayHaveWritten() {
        try {
            return hasUpdated() || (isUsed() && ask() != WriteProbe.Answer.ONLY_READ);
        } catch (SQLException aborted) {
            return true;
        }
    }

    private void close() throws SQLException {
        if (closed) {
            return;
        }
        JoinedTransaction transaction = live();
        AtomicUnit unit = AtomicUnit.current();
        try {
            if (transaction != null) {
                transaction.closing(this);
            } else if (!isSplit(true) && unit != null && unit.isCalling() && !isExplicit() && mayHaveWritten()) {
                unit.failCall(JoinedTransaction.NOT_COMMITTED);
            } else if (unit == null && isUsed() && source.beginsTransactions()) {
                source.foreign().closedUncommitted();
            }
        } finally {
            closed = true;
            Objects.requireNonNull(openOfThread).decrementAndGet();
            source.ended(this);
            Connection free = free();
            try {
                if (free != null) {
                    free.close();
                }
            } finally {
                ended();
            }
        }
    }

    private void ended() {
        progress = Progress.ENDED;
        began = Start.now();
        while (live() == null && !atEnd.isEmpty()) {
            atEnd.remove(0).run();
        }
    }

    /**
     * As {@link dev.reknit.runtime.lock.TransactionWatch}. A transaction counts as open even before its first
     * statement, because a mapper writes at the commit. A connection that is idle after a commit does not count,
     * because it may never commit again.
     */
    boolean atEnd(Runnable task) {
        return isInTransaction() && isActive() && live() == null && atEnd.add(task);
    }

    /** Runs a task when the object transaction that has borrowed the underlying connection ends. */
    void atReturn(Runnable task) {
        atEnd.add(task);
    }

    // ---- state

    boolean isInTransaction() {
        return mode != Mode.AUTO_COMMIT && !closed;
    }

    /** Returns whether the application knows that auto-commit is off. */
    boolean isManaged() {
        return isInTransaction() && mode != Mode.POOL_DEFAULT;
    }

    boolean isExplicit() {
        return mode == Mode.EXPLICIT && !closed;
    }

    boolean isActive() {
        return progress != Progress.ENDED;
    }

    boolean isUsed() {
        return progress.compareTo(Progress.USED) >= 0;
    }

    boolean hasUpdated() {
        return progress == Progress.UPDATED;
    }

    boolean isDeclaredReadOnly() {
        return isDeclaredReadOnly;
    }

    boolean isExposed() {
        return isExposed;
    }
}
