package dev.reknit.runtime.state;

import dev.reknit.runtime.internal.UndoPoint;

/**
 * A savepoint within a transaction, to which the objects in memory can be rolled back. It is implemented as a nested
 * {@link LogScope} that belongs to no call, and can end only while no call that began after it is running.
 */
final class ScopeSavepoint implements UndoPoint {
    private final UndoLog log;
    private final HeldLocks unit;
    private final int depth;
    private final int locksBefore;

    /**
     * A value that shows whether a transaction has done anything between two moments. It changes when a call begins or
     * ends, and when an object is logged or passed to code without barriers.
     */
    private record Progress(long scopes, long innermost, int entries, int touches) {}

    private ScopeSavepoint(UndoLog log, HeldLocks unit) {
        this.log = log;
        this.unit = unit;
        this.locksBefore = unit.lockCount();
        this.depth = log.depth();
    }

    static UndoPoint set(UndoLog log, HeldLocks unit) {
        ScopeSavepoint point = new ScopeSavepoint(log, unit);
        LogScope.openSavepoint(log, point);
        return point;
    }

    /** Returns the value for {@link HeldLocks#progress}. */
    static Object progress(UndoLog log) {
        return new Progress(
                log.epochs().peek(),
                log.scopeEpoch(),
                log.mark(),
                log.scope(log.depth() - 1).touchCount());
    }

    /** Returns whether all open scopes from a depth on are savepoints. */
    static boolean areAllSavepointsFrom(UndoLog log, int depth) {
        for (int i = log.depth() - 1; i >= depth; i--) {
            if (log.scope(i).savepoint() == null) {
                return false;
            }
        }
        return true;
    }

    @Override
    public boolean isOpen() {
        return depth < log.depth() && log.scope(depth).savepoint() == this;
    }

    private boolean canEnd() {
        return UndoLog.current() == log && isOpen() && areAllSavepointsFrom(log, depth);
    }

    @Override
    public boolean rollBack() {
        if (!canEnd()) {
            return false;
        }
        int start = log.scope(depth).start();
        // The database releases the rows locked since the savepoint, so objects of a shared store are unlocked too.
        // The enclosing scope then inherits no copies, since its rollback would undo the changes of other threads.
        boolean releasesLocks = unit.hasSharedFrom(locksBefore);
        if (!log.scope(depth).rollBack(/* handsOver= */ !releasesLocks)) {
            return false;
        }
        // If the log is longer, the rollback has left entries for the enclosing scope, which still need the locks.
        if (releasesLocks && log.mark() == start) {
            unit.releaseSharedFrom(locksBefore);
        }
        return true;
    }

    @Override
    public void release() {
        if (canEnd()) {
            log.scope(depth).succeeded();
        }
    }
}
