package dev.reknit.jdbc.transaction;

import dev.reknit.RefusedCallException;
import dev.reknit.jdbc.shared.ObjectFolder;
import dev.reknit.jdbc.sql.Dialect;
import dev.reknit.jdbc.sql.Sql;
import dev.reknit.jdbc.sql.SqlAdvice;
import dev.reknit.jdbc.transaction.WatchedStatement.Step;
import dev.reknit.runtime.atomic.AtomicUnit;
import dev.reknit.runtime.atomic.Deciders;
import dev.reknit.runtime.atomic.LogParticipant;
import dev.reknit.runtime.atomic.OuterTransaction;
import dev.reknit.runtime.atomic.Participant;
import dev.reknit.runtime.atomic.PendingTransaction;
import dev.reknit.runtime.atomic.RolledBackException;
import dev.reknit.runtime.durable.shared.RowParticipant;
import dev.reknit.runtime.internal.SqlCondition;
import dev.reknit.runtime.internal.TransactionFailures;
import dev.reknit.runtime.internal.TransactionFailures.Reason;
import dev.reknit.runtime.lock.Lease;
import dev.reknit.runtime.state.HeldLocks;
import dev.reknit.runtime.store.StoreException;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A database transaction in an object transaction. While the objects prepare, it inserts a row into the {@link
 * DecisionTable}, so its commit decides the object transaction. It needs no such row if the objects are themselves rows
 * of this transaction.
 *
 * <p>An object transaction may use several databases. The transaction that writes decides, and the others may only
 * read, unless a Jakarta manager commits them together. For the thread of the object transaction.
 */
public abstract class DecidingTransaction implements OuterTransaction {
    /** Whether the transaction can commit. */
    private enum State {
        /** It accepts statements. A failed one may have aborted it unnoticed. */
        OPEN,
        /**
         * The object transaction is committing, and a statement of the commit has shown that the transaction has not
         * failed.
         */
        INTACT,
        /** The application has rolled it back inside an atomic method that is still running. This state is final. */
        ROLLED_BACK
    }

    /** What the transaction was last used for. A rollback does not change it, so each occurs in every state. */
    private enum LastUse {
        /** A shared store has begun it, and the application has not used it yet. This can only be the first use. */
        LOCKS,
        /** An accepted DDL statement that causes an implicit commit. */
        DDL,
        /** Anything else, or nothing yet. */
        OTHER
    }

    public final TransactionSource source;
    final QueryScopes scopes = new QueryScopes(this);
    final ObjectSavepoints savepoints = new ObjectSavepoints(this);

    /** Null until the object transaction is known. */
    public @Nullable AtomicUnit unit;

    /**
     * The object transaction that this transaction ends, if the application began the transaction first; null if the
     * transaction belongs to the atomic method.
     */
    @Nullable
    PendingTransaction pending;

    private State state = State.OPEN;
    private LastUse lastUse = LastUse.OTHER;

    long statements;
    long updates;

    // The next three facts are independent of the state and of each other. Once true, they stay true.

    /** Whether the application can write unobserved; see {@link Step#EXPOSED}. */
    boolean isExposed;

    /**
     * Whether this transaction was rolled back to a savepoint, which releases the row locks that were taken after the
     * savepoint.
     */
    boolean mayHaveLostLocks;

    /** Whether this transaction records a step of a run that any process may continue. */
    public boolean needsSharedObjects;

    /** The transactions of the object transaction, one for each data source. They share this list. */
    private List<DecidingTransaction> group = new ArrayList<>(List.of(this));

    /** The running atomic calls that can fail without ending the object transaction, the innermost first. */
    private final Deque<QueryScopes.Scope> calls = new ArrayDeque<>(2);

    /** One check for each row that a shared store has locked in this transaction. */
    final List<Runnable> lockChecks = new ArrayList<>(0);

    /** Null unless this transaction decides the outcome for participants that commit separately. */
    private @Nullable Decision decision;

    /** One of the participants if they all are rows of this transaction, which then shows the outcome itself. */
    private @Nullable RowParticipant witness;

    private @Nullable CommitUnknownException unknown;

    /** The failure that caused the database to roll back earlier statements of this transaction, if any. */
    private @Nullable SQLException aborted;

    /** Whether a statement has failed because of an outage. */
    private boolean isDisconnected;

    private @Nullable Dialect dialect;

    DecidingTransaction(TransactionSource source) {
        this.source = source;
    }

    /** Runs statements of Reknit in this transaction, with a deadline. */
    public abstract <T> T onConnection(Sql.Work<T> work) throws SQLException;

    /** Returns false only if it is certain that nothing was written. */
    abstract boolean mayHaveWritten() throws SQLException;

    /** Commits, or records that the outcome is unknown; throws if the transaction was rolled back instead. */
    abstract void commit(AtomicUnit of);

    /** Ends this transaction without deciding an object transaction, unless it has already ended. Does not throw. */
    abstract void dismiss(boolean commits);

    /** Throws if this transaction is known to have ended, before the commit sends any statement. */
    void checkCanCommit(AtomicUnit of) {}

    // ---- the state

    final boolean isRolledBack() {
        return state == State.ROLLED_BACK;
    }

    final void markRolledBack() {
        state = State.ROLLED_BACK;
    }

    final boolean hasOnlyLocks() {
        return lastUse == LastUse.LOCKS;
    }

    final void markBegunByStore() {
        assert state == State.OPEN && lastUse != LastUse.DDL : state + " after " + lastUse;
        lastUse = LastUse.LOCKS;
    }

    final void markUsed() {
        if (lastUse == LastUse.LOCKS) {
            lastUse = LastUse.OTHER;
        }
    }

    // ---- joining an object transaction

    final boolean isOf(TransactionSource other) {
        return source == other;
    }

    /** Joins a running object transaction, beside the transactions that it may have in other databases. */
    public final void join(AtomicUnit running) {
        unit = running;
        int nested = running.depth() - 1;
        if (running.outer() instanceof DecidingTransaction first) {
            group = first.group;
            group.add(this);
            nested = first.calls.size();
        } else {
            running.decidedBy(this);
        }
        for (int i = 0; i < nested; i++) {
            calls.push(scopes.open());
        }
    }

    /** Returns whether the commit of this transaction includes the writes to a data source. */
    boolean commitsWith(TransactionSource other) {
        return isOf(other);
    }

    /** Adds a branch in another database, which commits with this transaction. */
    final void add(DecidingTransaction branch) {
        branch.unit = unit;
        branch.group = group;
        group.add(branch);
        for (int i = 0; i < calls.size(); i++) {
            branch.calls.push(branch.scopes.open());
        }
    }

    final void leaveGroup() {
        group.remove(this);
    }

    /** Returns the database transaction on a data source; null if it has none. */
    public static @Nullable DecidingTransaction find(@Nullable AtomicUnit unit, TransactionSource source) {
        if (unit != null && unit.outer() instanceof DecidingTransaction first) {
            for (DecidingTransaction each : first.group) {
                if (each.isOf(source)) {
                    return each;
                }
            }
        }
        return null;
    }

    @Override
    public void attach(PendingTransaction to) {
        pending = to;
        group.forEach(each -> each.unit = to.transaction());
        if (!to.transaction().isCalling() && group.size() == 1) {
            savepoints.beginInside();
        }
    }

    // ---- statements of the application

    public final void on(Step step, CharSequence sql) throws SQLException {
        if (step == Step.CHANGED_NO_ROWS) {
            savepoints.afterEmptyStatement();
            return;
        }
        checkNotRolledBack();
        markUsed();
        if (!sql.isEmpty()) {
            checkCommitsNoRows(sql);
        }
        if (step.isUpdate() && updates == 0) {
            checkNoOtherWriter(source, step);
        }
        if (!sql.isEmpty() && lastUse == LastUse.DDL) {
            savepoints.clear();
        } else if (step == Step.EXPOSED || (!sql.isEmpty() && mayRollBack(step))) {
            savepoints.beforeStatement();
        }
        if (step.isUpdate()) {
            updates++;
            scopes.updated();
        } else if (step != Step.WAS_QUERY) {
            scopes.beforeQuery(statements == 0);
        }
        isExposed |= step == Step.EXPOSED;
        statements++;
    }

    /**
     * Returns whether a statement may set a savepoint or roll back. Outside of PostgreSQL the counter is a row, so a
     * transaction that only calls {@code executeQuery} gets none, and stays free of writes.
     */
    private boolean mayRollBack(Step step) throws SQLException {
        return step != Step.BEFORE_QUERY
                || updates > 0
                || savepoints.number() > 0
                || knownDialect() == Dialect.POSTGRESQL;
    }

    /** Calls a method of the application's connection, and lets the objects follow if it concerns a savepoint. */
    final @Nullable Object forward(
            Object shown,
            Connection to,
            Method method,
            @Nullable Object @Nullable [] given,
            WatchedStatement.Watcher watcher,
            Consumer<SQLException> failures)
            throws Throwable {
        boolean rollsBack = given != null && method.getName().equals("rollback");
        if (rollsBack || method.getName().equals("setSavepoint")) {
            savepoints.beforeStatement();
        }
        Object result = WatchedStatement.forward(shown, to, method, given, watcher, failures);
        if (result instanceof Savepoint set) {
            savepoints.afterSavepoint(set);
        } else if (rollsBack) {
            savepoints.afterRollbackToSavepoint();
        } else if (given != null && given[0] instanceof Savepoint released) {
            savepoints.afterRelease(released);
        }
        return result;
    }

    /** As {@link #onConnection}, for writes that do not make this transaction a writer. */
    <T> T withoutCounting(Sql.Work<T> work) throws SQLException {
        return onConnection(work);
    }

    /**
     * Returns whether no other database has rows of the object transaction, which a rollback in this one would leave
     * behind.
     */
    final boolean isOnlyWriter() throws SQLException {
        for (DecidingTransaction each : group) {
            if (each != this && each.mayHaveWritten()) {
                return false;
            }
        }
        return true;
    }

    private void checkCommitsNoRows(CharSequence sql) throws SQLException {
        ImplicitCommit commit = ImplicitCommit.of(sql, knownDialect());
        if (commit == ImplicitCommit.WITH_CHANGES
                || (commit == ImplicitCommit.OF_EARLIER_CHANGES
                        && (isExposed || lastUse != LastUse.DDL)
                        && mayHaveWritten())) {
            throw new SQLException(
                    unit
                            + " cannot run this statement: the database would commit implicitly, and the rows could no longer"
                            + " roll back with the objects. Run DDL before any other statement or outside of the"
                            + " transaction, and use delete instead of truncate",
                    "25001");
        }
        lastUse = commit == ImplicitCommit.NONE ? LastUse.OTHER : LastUse.DDL;
    }

    final Dialect knownDialect() throws SQLException {
        dialect = dialect == null ? dialect() : dialect;
        return dialect;
    }

    Dialect dialect() throws SQLException {
        return onConnection(Dialect::of);
    }

    /**
     * Records a failed statement. The application may catch the failure and continue, so the commit has to know whether
     * the failure has undone earlier statements.
     */
    final void failed(SQLException failure) {
        if (SqlAdvice.condition(failure) == SqlCondition.CONFLICT && !SqlAdvice.isLockTimeout(failure)) {
            TransactionFailures.add(failure, source, Reason.CONFLICT);
        } else if (!SqlAdvice.isRejectedStatement(failure)) {
            isDisconnected |= source.noteIfOutage(failure, Reason.LOST_CONNECTION);
        }
        try {
            if (aborted == null
                    && statements > 1
                    && onConnection(connection -> SqlAdvice.restartsTransaction(connection, failure))) {
                aborted = failure;
            }
        } catch (SQLException broken) {
            aborted = failure;
        }
    }

    /** Returns the exception of a failed rollback, which may replace that of an outage in the application's handler. */
    final SQLException rollbackFailed(SQLException failure) {
        if (isDisconnected) {
            TransactionFailures.add(failure, source, Reason.LOST_CONNECTION);
        }
        return failure;
    }

    final void checkNotRolledBack() throws SQLException {
        if (isRolledBack()) {
            throw new SQLException("the transaction of " + unit + " was rolled back, and the rest of the call will be"
                    + " rolled back with it. Let the method end, and call it again");
        }
    }

    /** Rejects a write to a data source if the object transaction has written to another. */
    final void checkNoOtherWriter(TransactionSource writer, Step step) throws SQLException {
        for (DecidingTransaction each : group) {
            if (!each.commitsWith(writer) && each.mayHaveWritten()) {
                String reason = twoWriters(each.source, writer);
                if (step != Step.BEFORE_UPDATE) {
                    Objects.requireNonNull(unit).setRollbackOnly(reason);
                }
                throw new SQLException(unit + " cannot run this statement: " + reason);
            }
        }
    }

    private String twoWriters(TransactionSource first, TransactionSource second) {
        return "it has changed another database, " + first + ", and cannot commit atomically with " + second
                + ". Enlist both in a Jakarta transaction, or write to the second database after the transaction or"
                + " through an Outbox" + HeldLocks.joinAdvice(unit);
    }

    @Override
    public final long changes() {
        long all = 0;
        for (DecidingTransaction each : group) {
            all += each.updates;
        }
        return all;
    }

    @Override
    public final void enterCall() {
        for (DecidingTransaction each : group) {
            each.calls.push(each.scopes.open());
            try {
                if (each.isExposed) {
                    each.scopes.beforeQuery(false);
                }
            } catch (SQLException aborted) {
                each.scopes.updated();
            }
        }
    }

    @Override
    public final void rollBackQueries() {
        for (DecidingTransaction each : group) {
            if (!each.isRolledBack() && !each.scopes.rollBack(each.calls.element())) {
                each.updates++;
            }
        }
    }

    @Override
    public final void leaveCall() {
        group.forEach(each -> each.scopes.close(each.calls.pop()));
    }

    // ---- the commit

    @Override
    public final boolean hasRolledBack() {
        return group.stream().anyMatch(DecidingTransaction::isRolledBack);
    }

    @Override
    public final OuterTransaction elect(AtomicUnit of) {
        if (hasRolledBack()) {
            throw new RolledBackException();
        }
        checkCanCommit(of);
        DecidingTransaction writer = null;
        try {
            for (DecidingTransaction each : group) {
                if (each.aborted != null) {
                    throw each.aborted;
                }
                each.savepoints.finish(of);
                if (!isVerifiedWithCommit(of)) {
                    assert !each.isRolledBack();
                    each.state = each.savepoints.number() > 0 ? State.INTACT : State.OPEN;
                    each.savepoints.verify(of);
                }
                if (each.mayHaveLostLocks) {
                    each.lockChecks.forEach(Runnable::run);
                }
                if (group.size() > 1 && (writer == null || !writer.commitsWith(each.source)) && each.mayHaveWritten()) {
                    if (writer != null) {
                        throw new RefusedCallException(
                                of + " was rolled back: " + twoWriters(writer.source, each.source));
                    }
                    writer = each;
                }
            }
        } catch (SQLException failure) {
            throw new NotCommittedException(of, failure);
        }
        return writer == null ? this : writer;
    }

    /** Returns whether this transaction will decide, and a statement of its commit can read the counter. */
    private boolean isVerifiedWithCommit(AtomicUnit of) {
        return group.size() == 1 && updates > 0 && of.size() > 0 && savepoints.canBeConfirmed();
    }

    /** Prepares the decision row. Without other participants, only checks that the transaction can still commit. */
    final void beginDeciding(AtomicUnit of, List<Participant> others) throws SQLException {
        assert !isRolledBack();
        for (Participant each : others) {
            if (needsSharedObjects
                    && each instanceof LogParticipant part
                    && !(part.log().files() instanceof ObjectFolder)) {
                throw new RefusedCallException("A step of a shared run was rolled back: it has changed an object in "
                        + part.log() + ", which other processes cannot reach. Keep the object in a shared store");
            }
        }
        if (others.isEmpty()) {
            // PostgreSQL answers the commit of an aborted transaction with a silent rollback, whereas a statement in it
            // fails visibly.
            if (state != State.INTACT) {
                onConnection(connection -> Sql.run(connection, "select 1"));
            }
        } else if (others.stream().allMatch(each -> each instanceof RowParticipant rows && rows.isWrittenIn(this))) {
            witness = (RowParticipant) others.get(0);
        } else {
            decision = new Decision(onConnection(source.tables()::require), of, others);
        }
    }

    @Override
    public final String name() {
        return decision == null ? Deciders.PREFIX + source : decision.table().name();
    }

    @Override
    public final void announce(AtomicUnit of, List<Participant> others) {
        try {
            if (decision != null) {
                savepoints.confirm(onConnection(decision::write).counter());
            }
        } catch (SQLException failure) {
            if (SqlAdvice.isTableMissing(failure)) {
                source.tables().clear();
            }
            throw new NotCommittedException(of, failure);
        }
    }

    @Override
    public final void decide(AtomicUnit of, List<Participant> prepared) {
        String lost = Lease.lost();
        if (lost != null) {
            throw new StoreException(of + " was rolled back, because it has lost its lock: " + lost + ".", null);
        }
        try {
            savepoints.verify(of);
        } catch (SQLException failure) {
            throw new NotCommittedException(of, failure);
        }
        commit(of);
        if (decision != null && unknown == null) {
            decision.committed();
        }
        dismissAll(unknown == null);
    }

    final void dismissAll(boolean commits) {
        group.forEach(each -> each.dismiss(commits));
    }

    /** Returns whether the outcome can be looked up after a commit that got no answer. */
    final boolean recordsOutcome() {
        return decision != null || witness != null;
    }

    /**
     * Uses another connection to determine the outcome of a commit that got no clear answer.
     *
     * @return false if the transaction has committed, or the outcome is unknown
     */
    final boolean hasFailed(AtomicUnit of, Exception failure) {
        String remedy = "It has changed only rows: check whether they exist before you repeat it";
        if (witness != null) {
            try {
                return !witness.hasCommitted();
            } catch (StoreException unresolved) {
                failure.addSuppressed(unresolved);
                remedy = unresolved.getMessage() + " Read the state before you repeat the call";
            }
        } else if (decision != null) {
            try {
                return !source.isCommitted(name(), of.id());
            } catch (StoreException unreachable) {
                failure.addSuppressed(unreachable);
                remedy =
                        unreachable.getMessage() + " Its objects reject changes until the database reports the outcome";
            }
        }
        unknown = new CommitUnknownException(
                "The outcome of " + of + " is unknown: " + source + " did not answer the commit. " + remedy + ".",
                failure);
        return false;
    }

    @Override
    public final void awaitDecision(AtomicUnit of) {
        if (unknown != null) {
            throw unknown;
        }
    }

    @Override
    public final void finished(AtomicUnit of, List<Participant> others) {
        if (decision != null) {
            decision.table().finished(decision);
        }
    }

    @Override
    public final void takeBack(AtomicUnit of) {
        dismissAll(false);
        if (decision != null) {
            decision.rolledBack();
        }
    }

    static RefusedCallException leftOpen(AtomicUnit of) {
        return new RefusedCallException(of + " was rolled back: it has begun a transaction, and left it open."
                + " Commit it, or begin it before the method is called");
    }

    @Override
    public final void prepare(AtomicUnit of, Participant decides) {
        throw new RefusedCallException("A database transaction decides, and cannot be prepared");
    }

    @Override
    public final void finish(AtomicUnit of) {}

    @Override
    public final void doubt(AtomicUnit of) {}

    @Override
    public final String toString() {
        return unit == null ? "the transaction" : unit.toString();
    }
}
