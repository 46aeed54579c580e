package dev.reknit.runtime.state;

import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;

/**
 * Reports the changes of calls that are still running. Normally a {@link CommitListener} is notified when the outermost
 * call on its object ends. But before a nested journaled call runs, the journal must contain everything that the
 * enclosing calls have changed so far. That holds whether the call is logged as a command or logs its effects.
 *
 * <p>For example, a checkpointed method sets a price, calls the journaled {@code sell()}, changes the price, and sells
 * again. A replay of each sale needs the price of its time. So each sale is preceded by {@link #beforeJournaledCall},
 * which reports the price. When the sale's scope ends, it calls {@link #beforeHandOver} and then {@link #ended}, which
 * moves {@code reportedUpTo} past the sale's own entries.
 *
 * <p>From the first such call until the outermost scope ends, each log entry is reported once: before the next
 * journaled call, or before an ending scope drops it. An object that changes again after a report must be reported
 * again, although its scope has already saved it:
 *
 * <ul>
 *   <li>Fields get another entry, because {@link UndoLog#invalidateStamps} makes the log forget that it has saved them.
 *   <li>A copied array is noted in {@code writtenAgain}. The barrier skips that for the array that it has cached as
 *       copied, so {@link ArrayMarks#forgetLast} clears that cache whenever {@code reportedUpTo} is updated.
 *   <li>Any other copied object is noted in {@code accessedAgain}.
 * </ul>
 */
final class InterimChanges {
    private static final int INACTIVE = -1;

    private final UndoLog log;

    /** The log position up to which entries were reported; {@code INACTIVE} before the first journaled call. */
    private int reportedUpTo = INACTIVE;

    private Set<Object> writtenAgain = Set.of();
    private Set<Object> accessedAgain = Set.of();

    InterimChanges(UndoLog log) {
        this.log = log;
    }

    /** Reports the changes so far. Called before the scope of a nested journaled call opens. */
    void beforeJournaledCall() {
        if (reportedUpTo == INACTIVE) {
            reportedUpTo = 0;
        }
        reportNewEntries();
        log.invalidateStamps();
    }

    /** Returns whether a nested journaled call has already run, and none is running now. */
    boolean isBetweenJournaledCalls() {
        return reportedUpTo != INACTIVE && !isInJournaledCall();
    }

    /** Returns whether the body of a command that hashes its written values, or of a call that logs effects, runs. */
    private boolean isInJournaledCall() {
        return log.isInRepeatable() || log.redo() != null;
    }

    /** Notes a write to an array of which the scope already has a copy. */
    void writtenAgain(Object array) {
        if (isBetweenJournaledCalls()) {
            writtenAgain = with(writtenAgain, array);
        }
    }

    /** Notes an access to an object of which the scope already has a copy. */
    void accessedAgain(Object copied) {
        if (isBetweenJournaledCalls()) {
            accessedAgain = with(accessedAgain, copied);
        }
    }

    private static Set<Object> with(Set<Object> some, Object another) {
        Set<Object> all = some.isEmpty() ? Collections.newSetFromMap(new IdentityHashMap<>(4)) : some;
        all.add(another);
        return all;
    }

    /** Reports the entries of a nested scope before it transfers them to the enclosing scope, which may drop some. */
    void beforeHandOver(LogScope scope) {
        // If all unreported entries are those of a journaled call, its record covers them.
        boolean areAllNewEntriesJournaled = scope.isJournaled() && reportedUpTo >= scope.start();
        if (areAllNewEntriesJournaled) {
            reportJournaledCall(scope);
        } else {
            reportNewEntries();
        }
    }

    /** Notifies the listener of a journaled call that has ended, unless the listener learns of it in another way. */
    private void reportJournaledCall(LogScope scope) {
        CommitListener listener = scope.listener();
        LogScope outermost = scope.outermostOnItsObject();
        // The outermost call on an object notifies the listener itself, and a redo record has the changes already.
        if (listener == null || outermost == scope || scope.isInRedoRecord()) {
            return;
        }
        listener.committedWithin(log, scope.start(), /* settled= */ outermost == log.scope(0));
    }

    /** Called after a nested scope has transferred its entries, or rolled them back. */
    void ended(LogScope scope, boolean hasSucceeded) {
        reportedUpTo = hasSucceeded ? log.endPosition() : Math.min(reportedUpTo, scope.start());
        log.arrays().forgetLast();
        if (scope.isJournaled()) {
            log.invalidateStamps();
        }
    }

    /** Reports the new entries, up to the end of the log, to the listener of each object that has an open scope. */
    private void reportNewEntries() {
        if (reportedUpTo == log.endPosition() && writtenAgain.isEmpty() && accessedAgain.isEmpty()) {
            return;
        }
        ChangeTracker.committed(log, reportedUpTo); // Covers the durable objects on which this thread has no scope.
        for (int i = 0; i < log.depth(); i++) {
            LogScope scope = log.scope(i);
            CommitListener listener = scope.listener();
            if (listener != null && scope.outermostOnItsObject() == scope) {
                listener.changedSoFar(to -> enumerateChanges(Math.max(reportedUpTo, scope.start()), to));
            }
        }
        reportedUpTo = log.endPosition();
        clearWrittenAndAccessed();
        log.arrays().forgetLast();
    }

    private void enumerateChanges(int from, ChangedObjects to) {
        log.changedSince(from, to);
        writtenAgain.forEach(to::changed);
        accessedAgain.forEach(to::copied); // As with a new copy, an access does not prove a change.
    }

    private void clearWrittenAndAccessed() {
        writtenAgain = Set.of();
        accessedAgain = Set.of();
    }

    /** Resets this instance. Called when the outermost scope has ended. */
    void clear() {
        if (reportedUpTo != INACTIVE) {
            reportedUpTo = INACTIVE;
            clearWrittenAndAccessed();
        }
    }
}
