package dev.reknit.runtime.state;

import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;

/**
 * Reports the changes of calls that are still running. Normally a {@link CommitListener} is notified when the outermost
 * call on its object ends. But before a nested {@linkplain UndoLog#beginRepeatable replayable} call runs (one that
 * recovery runs again, "repeatable" in names), the journal must contain everything that the enclosing calls have
 * changed so far.
 *
 * <p>From the first such call until the outermost scope ends, each log entry is reported once: before the next
 * replayable call, or before an ending scope drops it. An object that changes again after a replayable call must be
 * reported again, although the scope has already saved it. Fields get another entry, because the
 * {@linkplain UndoLog#renewEpoch log forgets} which objects it has saved; arrays and copied objects are recorded here.
 *
 * <p>For example, a checkpointed method sets a price, calls the journaled {@code sell()}, changes the price, and sells
 * again. A replay of each sale needs the price of its time. So each sale is preceded by {@link #beforeRepeatable},
 * which reports the price. When the sale's scope ends, it calls {@link #beforeHandOver} and then {@link #ended}, which
 * moves {@code reportedUpTo} past the sale's own entries. Journaled calls that log effects take the same steps.
 */
final class InterimChanges {
    private static final int INACTIVE = -1;

    private final UndoLog log;

    /** The log position up to which entries were reported; {@code INACTIVE} before the first replayable call. */
    private int reportedUpTo = INACTIVE;

    private Set<Object> writtenAgain = Set.of();
    private Set<Object> accessedAgain = Set.of();

    InterimChanges(UndoLog log) {
        this.log = log;
    }

    /** Reports the changes so far. Called before the scope of a nested replayable call opens. */
    void beforeRepeatable() {
        reportedUpTo = Math.max(reportedUpTo, 0);
        report();
        log.renewEpoch();
    }

    /**
     * Returns whether the thread is between replayable calls: a nested replayable call has already run, and none is
     * running now.
     */
    boolean isBetweenRepeatables() {
        return reportedUpTo != INACTIVE && !log.isInRepeatable() && log.redo() == null;
    }

    /** Notes a write to an array of which the scope already has a copy. */
    void writtenAgain(Object array) {
        if (isBetweenRepeatables()) {
            writtenAgain = with(writtenAgain, array);
        }
    }

    /** Notes an access to an object of which the scope already has a copy. */
    void accessedAgain(Object copied) {
        if (isBetweenRepeatables()) {
            accessedAgain = with(accessedAgain, copied);
        }
    }

    private static Set<Object> with(Set<Object> some, Object another) {
        Set<Object> all = some.isEmpty() ? Collections.newSetFromMap(new IdentityHashMap<>(4)) : some;
        all.add(another);
        return all;
    }

    /**
     * Called before a nested scope transfers its entries to the enclosing scope, which may drop some. If the scope is
     * not journaled, or unreported entries precede it, all new entries are reported as changes so far. Otherwise the
     * new entries are those of a journaled call. They are reported here only if no redo record has them, and the call
     * is nested in another on its object; an outermost call notifies the listener itself.
     */
    void beforeHandOver(LogScope scope) {
        if (!scope.isRepeatable() || reportedUpTo < scope.start()) {
            report();
            return;
        }
        CommitListener listener = scope.listener();
        LogScope outermost = scope.outermostOnItsObject();
        if (listener != null && outermost != scope && !scope.isCommitted()) {
            listener.committedWithin(log, scope.start(), outermost == log.scope(0));
        }
    }

    /** Called after a nested scope has transferred its entries, or rolled them back. */
    void ended(LogScope scope, boolean isCommitted) {
        reportedUpTo = isCommitted ? log.mark() : Math.min(reportedUpTo, scope.start());
        log.arrays().forgetLast();
        if (scope.isRepeatable()) {
            log.renewEpoch();
        }
    }

    private void report() {
        if (reportedUpTo == log.mark() && writtenAgain.isEmpty() && accessedAgain.isEmpty()) {
            return;
        }
        Keeper.committed(log, reportedUpTo); // Covers the durable objects on which this thread has no scope.
        for (int i = 0; i < log.depth(); i++) {
            LogScope scope = log.scope(i);
            CommitListener listener = scope.listener();
            if (listener != null && scope.outermostOnItsObject() == scope) {
                listener.changedSoFar(to -> report(Math.max(reportedUpTo, scope.start()), to));
            }
        }
        reportedUpTo = log.mark();
        forgetRepeated();
        log.arrays().forgetLast();
    }

    private void report(int from, ChangedObjects to) {
        log.changedSince(from, to);
        writtenAgain.forEach(to::changed);
        accessedAgain.forEach(to::copied);
    }

    private void forgetRepeated() {
        writtenAgain = Set.of();
        accessedAgain = Set.of();
    }

    /** Resets this instance. Called when the outermost scope has ended. */
    void clear() {
        if (reportedUpTo != INACTIVE) {
            reportedUpTo = INACTIVE;
            forgetRepeated();
        }
    }
}
