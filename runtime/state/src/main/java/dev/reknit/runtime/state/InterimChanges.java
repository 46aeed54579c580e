package dev.reknit.runtime.state;

import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;

/**
 * Reports the changes of calls that are still running. Normally a {@link CommitListener} is notified when the outermost
 * call on its object ends. But before a nested {@linkplain UndoLog#beginRepeatable replayable} call runs, the journal
 * must contain everything that the enclosing calls have changed so far.
 *
 * <p>From the first such call until the outermost scope ends, each log entry is reported once: before the next
 * replayable call, or before an ending scope drops it. An object that changes again after a replayable call must be
 * reported again, although the scope has already saved it. Fields get another entry, because the
 * {@linkplain UndoLog#renewEpoch epoch is renewed}; arrays and copied objects are recorded here.
 */
final class InterimChanges {
    private static final int IDLE = -1;

    private final UndoLog log;

    /** The log position up to which entries were reported. */
    private int reported = IDLE;

    private Set<Object> writtenAgain = Set.of();
    private Set<Object> metAgain = Set.of();

    InterimChanges(UndoLog log) {
        this.log = log;
    }

    /** Reports the changes so far. Called before the scope of a nested replayable call opens. */
    void beforeRepeatable() {
        reported = Math.max(reported, 0);
        report();
        log.renewEpoch();
    }

    /**
     * Returns whether the thread is between replayable calls: a nested replayable call has already run, and none is
     * running now.
     */
    boolean isBetweenRepeatables() {
        return reported != IDLE && !log.isInRepeatable() && log.redo() == null;
    }

    /** Notes a write to an array of which the scope already has a copy. */
    void writtenAgain(Object array) {
        if (isBetweenRepeatables()) {
            writtenAgain = with(writtenAgain, array);
        }
    }

    /** Notes an access to an object of which the scope already has a copy. */
    void metAgain(Object copied) {
        if (isBetweenRepeatables()) {
            metAgain = with(metAgain, copied);
        }
    }

    private static Set<Object> with(Set<Object> some, Object another) {
        Set<Object> all = some.isEmpty() ? Collections.newSetFromMap(new IdentityHashMap<>(4)) : some;
        all.add(another);
        return all;
    }

    /** Called before a nested scope transfers its entries to the enclosing scope. */
    void keeping(LogScope scope) {
        if (!scope.isRepeatable() || reported < scope.start()) {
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
        reported = isCommitted ? log.mark() : Math.min(reported, scope.start());
        log.arrays().forgetLast();
        if (scope.isRepeatable()) {
            log.renewEpoch();
        }
    }

    private void report() {
        if (reported == log.mark() && writtenAgain.isEmpty() && metAgain.isEmpty()) {
            return;
        }
        Keeper.committed(log, reported);
        for (int i = 0; i < log.depth(); i++) {
            LogScope scope = log.scope(i);
            CommitListener listener = scope.listener();
            if (listener != null && scope.outermostOnItsObject() == scope) {
                listener.changedSoFar(to -> report(Math.max(reported, scope.start()), to));
            }
        }
        reported = log.mark();
        forgetRepeated();
        log.arrays().forgetLast();
    }

    private void report(int from, ChangedObjects to) {
        log.changedSince(from, to);
        writtenAgain.forEach(to::changed);
        metAgain.forEach(to::copied);
    }

    private void forgetRepeated() {
        writtenAgain = Set.of();
        metAgain = Set.of();
    }

    /** Resets this instance. Called when the outermost scope has ended. */
    void clear() {
        if (reported != IDLE) {
            reported = IDLE;
            forgetRepeated();
        }
    }
}
