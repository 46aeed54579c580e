package dev.reknit.jdbc.transaction;

import dev.reknit.RefusedCallException;
import dev.reknit.jdbc.sql.Dialect;
import dev.reknit.jdbc.sql.PiggybackedQuery;
import dev.reknit.jdbc.sql.PostgresSql;
import dev.reknit.jdbc.sql.SqlAdvice;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.atomic.AtomicUnit;
import dev.reknit.runtime.event.StoreCode;
import dev.reknit.runtime.internal.UndoPoint;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Rolls back the objects of an object transaction as far as the database has rolled back its rows.
 *
 * <p>Before each statement that follows a change of objects, a {@link TransactionCounter} is raised. A rollback resets
 * the counter however it was sent, so the database knows which changes still have their rows. Wherever the application
 * may have set a savepoint, an {@link UndoPoint} is set under the current number. After a possible rollback, the
 * counter is read, and the objects return to the point with that number.
 *
 * <p>Savepoints and rollbacks are possible in JDBC's methods for them, and in statements that report zero changed rows.
 * One can also hide in a procedure, or in a text with several statements. The next write of the counter or the commit
 * then finds the loss. The application may have seen the stale objects by then, so the object transaction cannot
 * commit. For the thread of the transaction.
 */
final class ObjectSavepoints {
    /**
     * Each point may hold copies of untracked objects. Beyond this number, a new point replaces the latest one. The
     * point of a JDBC savepoint is replaced only beyond twice this number.
     */
    static final int MAX_POINTS = 256;

    /** PostgreSQL's state for a statement in a transaction that has failed. */
    private static final String ABORTED = "25P02";

    /** MySQL's error for a table that is newer than the snapshot. The first transaction of a database can get it. */
    private static final int TABLE_TOO_NEW = 1412;

    private final DecidingTransaction transaction;

    /** The oldest first. */
    private final List<Point> points = new ArrayList<>(0);

    private @Nullable TransactionCounter counter;

    /** The number that the counter has unless the transaction was rolled back; 0 if it is not set. */
    private long expected;

    private long lastIssued;

    /** The number that was {@linkplain #preset set in advance}, until the first statement uses it; otherwise 0. */
    private long preset;

    /** The progress of the objects that {@link #expected} stands for. */
    private @Nullable Object recorded;

    /** Why the transaction cannot store a counter, as in a read-only database. */
    private @Nullable SQLException unavailable;

    /** The numbers of the points that were replaced because of {@link #MAX_POINTS}. */
    private final BitSet replaced = new BitSet(0);

    private boolean isLost;
    private boolean isLostToLimit;
    private boolean hasUncountedRollback;
    private boolean reportedCommit;
    private boolean finished;

    /**
     * A state to which the objects can return.
     *
     * @param restoreTransaction resets the object transaction's record of failed calls
     * @param owner the savepoint whose release frees this point, if it was set through JDBC
     */
    private record Point(
            long number,
            UndoPoint objects,
            Runnable restoreTransaction,
            @Nullable Savepoint owner) {}

    ObjectSavepoints(DecidingTransaction transaction) {
        this.transaction = transaction;
    }

    /** Begins an object transaction inside a running transaction, which may have savepoints already. */
    void beginInside() {
        addPoint(null);
    }

    // ---- statements

    /** Records the changes of objects so far. Called before anything that may set a savepoint or roll back. */
    void beforeStatement() throws SQLException {
        if (finished || unavailable != null || transaction.unit == null || isRecorded()) {
            return;
        }
        if (preset > 0) {
            expected = preset;
            preset = 0;
            recorded = progress();
            return;
        }
        long previous = expected;
        long next = ++lastIssued;
        try {
            TransactionCounter used = counter();
            isLost |= !transaction.withoutCounting(connection -> used.replace(connection, previous, next));
            reportCommit(used);
        } catch (SQLException failure) {
            // In an aborted transaction only a rollback can follow, and it undoes these changes too.
            if (!ABORTED.equals(failure.getSQLState())) {
                counterFailed(failure);
                return;
            }
        }
        expected = next;
        recorded = progress();
    }

    /**
     * Returns a query that sets PostgreSQL's counter for the first statement of the application; null if it is set.
     * There can be no savepoint of the application before that statement, so the counter need not follow the changes.
     */
    @Nullable
    PiggybackedQuery preset() {
        if (lastIssued > 0) {
            return null;
        }
        TransactionCounter.Setting setting = new TransactionCounter.Setting();
        counter = setting;
        long first = ++lastIssued;
        return setting.setting(first, _ -> preset = first);
    }

    private void counterFailed(SQLException failure) throws SQLException {
        transaction.failed(failure);
        if (failure.getErrorCode() == TABLE_TOO_NEW) {
            resetTo(0);
        }
        if (expected > 0
                || counter instanceof TransactionCounter.Setting
                || SqlAdvice.condition(failure).isConnectionFailure()) {
            throw failure;
        }
        unavailable = failure;
    }

    /** Called after a statement that has changed no rows, and so may have been a savepoint or a rollback. */
    void afterEmptyStatement() throws SQLException {
        afterPossibleRollback(true);
    }

    private void afterPossibleRollback(boolean isText) throws SQLException {
        if (!finished && isRecorded()) {
            try {
                followRollback(isText);
                Point latest = latest();
                if (latest == null || latest.number != expected) {
                    addPoint(null);
                }
            } catch (SQLException failure) {
                counterFailed(failure);
            }
        }
        hasUncountedRollback |= unavailable != null && unavailable.getErrorCode() == TABLE_TOO_NEW;
    }

    void afterSavepoint(Savepoint savepoint) {
        if (!finished && isRecorded()) {
            addPoint(savepoint);
        }
    }

    void afterRollbackToSavepoint() throws SQLException {
        transaction.mayHaveLostLocks = true;
        hasUncountedRollback |= unavailable != null;
        afterPossibleRollback(false);
    }

    void afterRelease(Savepoint savepoint) {
        for (int i = points.size() - 1; i >= 0; i--) {
            if (points.get(i).owner == savepoint) {
                points.get(i).objects.release();
                return;
            }
        }
    }

    private void followRollback(boolean isText) throws SQLException {
        TransactionCounter used = counter();
        long kept = transaction.onConnection(used::read);
        reportCommit(used);
        if (kept == expected) {
            return;
        }
        if (kept == 0 && isText && transaction.onConnection(used::wasReset)) {
            transaction.withoutCounting(connection -> used.replace(connection, 0, expected));
            return;
        }
        transaction.mayHaveLostLocks = true;
        transaction.scopes.abandonSavepoints();
        expected = kept;
        Point target = null;
        for (Point each : points) {
            target = each.number == kept && each.objects.isOpen() ? each : target;
        }
        if (target == null || !transaction.isOnlyWriter() || !target.objects.rollBack()) {
            isLost = true;
            isLostToLimit |= target == null && replaced.get((int) kept);
            return;
        }
        target.restoreTransaction.run();
        addPoint(target.owner); // The savepoint itself survives the rollback.
    }

    private void addPoint(@Nullable Savepoint owner) {
        AtomicUnit unit = Objects.requireNonNull(transaction.unit);
        Point latest = latest();
        if (latest != null && points.size() >= (latest.owner == null ? MAX_POINTS : 2 * MAX_POINTS)) {
            replaced.set((int) latest.number);
            latest.objects.release();
            latest();
        }
        UndoPoint objects = unit.setUndoPoint();
        if (objects != null) {
            points.add(new Point(expected, objects, unit.savepoint(), owner));
            recorded = owner != null && objects.copyPartsInUse() ? null : progress();
        }
    }

    /** Drops the points that have ended, and returns the latest of the others. */
    private @Nullable Point latest() {
        while (!points.isEmpty() && !points.getLast().objects.isOpen()) {
            points.removeLast();
        }
        return points.isEmpty() ? null : points.getLast();
    }

    private boolean isRecorded() {
        return expected > 0 && recorded != null && recorded.equals(progress());
    }

    private @Nullable Object progress() {
        AtomicUnit unit = transaction.unit;
        return unit == null ? null : unit.progress();
    }

    private TransactionCounter counter() throws SQLException {
        TransactionCounter known = counter;
        if (known == null) {
            known = transaction.knownDialect() == Dialect.POSTGRESQL
                    ? new TransactionCounter.Setting()
                    : new TransactionCounter.Row(transaction.onConnection(transaction.source.tables()::ifPossible));
            counter = known;
        }
        return known;
    }

    private void reportCommit(TransactionCounter used) {
        if (used.wasCommitted() && !reportedCommit) {
            reportedCommit = true;
            transaction.mayHaveLostLocks = true;
            Environment.current().publish(StoreCode.DATABASE_COMMITTED_EARLY.at(transaction.source, transaction));
        }
    }

    // ---- Reknit's own rollbacks and commits

    /** Returns the number of the counter, for {@link #resetTo}. */
    long number() {
        return expected;
    }

    /** Notes that Reknit itself has rolled back statements. The objects stay as they are, and are recorded again. */
    void resetTo(long number) {
        preset = 0;
        expected = number;
        recorded = null;
    }

    /** Checks and removes the counter, because the transaction is about to commit. */
    void clear() throws SQLException {
        long last = expected;
        if (last > 0) {
            TransactionCounter used = counter();
            try {
                isLost |= !transaction.withoutCounting(connection -> used.remove(connection, last));
            } catch (SQLException failure) {
                counterFailed(failure);
            }
            reportCommit(used);
            resetTo(0);
        }
    }

    /** Stops tracking statements, because the commit has begun. */
    void finish(AtomicUnit unit) throws SQLException {
        finished = true;
        if (unavailable != null && unit.size() > 0 && hasUncountedRollback) {
            throw unavailable;
        }
    }

    /** Returns whether the counter is set, and a statement of the commit can return its {@link #confirm value}. */
    boolean canBeConfirmed() {
        return expected > 0 && counter instanceof TransactionCounter.Setting && !isLost;
    }

    /** Returns a query that {@linkplain #confirm confirms} the counter; null if none is needed or possible. */
    @Nullable
    PiggybackedQuery confirmation() {
        return canBeConfirmed()
                ? new PiggybackedQuery("select " + PostgresSql.Counter.VALUE, List.of(), this::confirm)
                : null;
    }

    /** Accepts the value of the counter that another statement has read, so that {@link #verify} need not ask. */
    void confirm(String value) {
        if (expected > 0 && counter instanceof TransactionCounter.Setting setting) {
            isLost |= setting.parse(value) != expected;
            reportCommit(setting);
            resetTo(0);
        }
    }

    /** Throws unless the rows of all changes are still in the transaction. */
    void verify(AtomicUnit unit) throws SQLException {
        clear();
        if (isLostToLimit) {
            throw new RefusedCallException(unit + " was rolled back: the objects could not follow a rollback to a"
                    + " savepoint, because the transaction has more than " + MAX_POINTS + " open savepoints. Each"
                    + " statement that changed no rows after a change of objects counts as one. Set savepoints with"
                    + " Connection.setSavepoint and release them, or use shorter transactions");
        }
        if (isLost) {
            throw new RefusedCallException(unit + " was rolled back: the database has rolled back some of its rows, and"
                    + " the objects could not follow. Send each savepoint and each rollback to it as a statement of its"
                    + " own, from the same method, in a transaction that writes to one database. To roll back"
                    + " everything, throw an exception or call Connection.rollback()");
        }
    }
}
