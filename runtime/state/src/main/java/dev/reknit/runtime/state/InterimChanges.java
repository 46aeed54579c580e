package dev.reknit.runtime.state;

import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;

/**
 * Tells of changes while the calls that have made them go on. Otherwise a {@link CommitListener} hears of them when the outermost call on its object ends; but
 * a {@linkplain UndoLog#beginRepeatable repeatable} call within others has to find in the journal all that they have changed so far.
 *
 * <p>From the first such call until the outermost scope ends, each entry of the log is told once: before the next such call, or before a scope ends and drops it. What
 * is changed again behind a repeatable call has to be told again, although the scope has saved it. Fields get another entry, since the {@linkplain
 * UndoLog#renewEpoch epoch is renewed}; of arrays and copied objects it is noted here.
 */
final class InterimChanges {
    private static final int IDLE = -1;

    private final UndoLog log;

    /** Up to which mark the entries were told. */
    private int told = IDLE;

    private Set<Object> writtenAgain = Set.of();
    private Set<Object> metAgain = Set.of();

    InterimChanges(UndoLog log) {
        this.log = log;
    }

    /** The scope of a repeatable call is about to be opened within others. */
    void beforeRepeatable() {
        told = Math.max(told, 0);
        tell();
        log.renewEpoch();
    }

    /** Whether there was one, and this thread is not in it. */
    boolean isBetweenRepeatables() {
        return told != IDLE && !log.isInRepeatable() && log.redo() == null;
    }

    /** An array is written that the scope has a copy of. */
    void writtenAgain(Object array) {
        if (isBetweenRepeatables()) {
            writtenAgain = with(writtenAgain, array);
        }
    }

    /** The scope comes upon an object that it has copied. */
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

    /** A scope within others is about to hand its entries over. */
    void keeping(LogScope scope) {
        if (!scope.isRepeatable() || told < scope.start()) {
            tell();
            return;
        }
        CommitListener listener = scope.listener();
        LogScope outermost = scope.outermostOnItsObject();
        if (listener != null && outermost != scope && !scope.isCommitted()) {
            listener.committedWithin(log, scope.start(), outermost == log.scope(0));
        }
    }

    /** It has done so, or has taken them back. */
    void ended(LogScope scope, boolean kept) {
        told = kept ? log.mark() : Math.min(told, scope.start());
        log.arrays().forgetLast();
        if (scope.isRepeatable()) {
            log.renewEpoch();
        }
    }

    private void tell() {
        if (told == log.mark() && writtenAgain.isEmpty() && metAgain.isEmpty()) {
            return;
        }
        Keeper.committed(log, told);
        for (int i = 0; i < log.depth(); i++) {
            LogScope scope = log.scope(i);
            CommitListener listener = scope.listener();
            if (listener != null && scope.outermostOnItsObject() == scope) {
                listener.changedSoFar(to -> tell(Math.max(told, scope.start()), to));
            }
        }
        told = log.mark();
        forgetRepeated();
        log.arrays().forgetLast();
    }

    private void tell(int from, ChangedObjects to) {
        log.changedSince(from, to);
        writtenAgain.forEach(to::changed);
        metAgain.forEach(to::copied);
    }

    private void forgetRepeated() {
        writtenAgain = Set.of();
        metAgain = Set.of();
    }

    /** The outermost scope has ended. */
    void clear() {
        if (told != IDLE) {
            told = IDLE;
            forgetRepeated();
        }
    }
}
