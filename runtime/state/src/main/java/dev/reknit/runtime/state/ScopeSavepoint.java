package dev.reknit.runtime.state;

import dev.reknit.runtime.internal.UndoPoint;
import dev.reknit.runtime.state.codecs.PartLayout;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A savepoint within a transaction, to which the objects in memory can be rolled back. It is implemented as a nested
 * {@link LogScope} that belongs to no call, and can end only while no call that began after it is running.
 */
final class ScopeSavepoint implements UndoPoint {
    private final UndoLog log;
    private final HeldLocks transaction;

    /** The depth of the savepoint's own scope. */
    private final int depth;

    private final int locksBefore;

    /** The receiver of the enclosing call whose state is being copied, and afterwards that of the innermost call. */
    @Nullable
    Object actsFor;

    /**
     * A value that shows whether a transaction has done anything between two moments. It changes when a call begins or
     * ends, and when an object is logged or passed to code without barriers.
     */
    private record Progress(long scopeCounter, long innermostScopeId, int logPosition, int touches) {}

    private ScopeSavepoint(UndoLog log, HeldLocks transaction) {
        this.log = log;
        this.transaction = transaction;
        this.locksBefore = transaction.lockCount();
        this.depth = log.depth();
    }

    static UndoPoint set(UndoLog log, HeldLocks transaction) {
        ScopeSavepoint point = new ScopeSavepoint(log, transaction);
        LogScope.openSavepoint(log, point);
        return point;
    }

    /** Copies the untracked fields of the enclosing calls' receivers into the savepoint's own scope. */
    void copyReceivers(LogScope own) {
        own.opening = true;
        try {
            for (int i = 0; i < depth; i++) {
                LogScope call = log.scope(i);
                actsFor = call.actsFor();
                if (call.receiver() != null) {
                    own.copyRoots(Objects.requireNonNull(call.plan), call.receiver(), null);
                }
            }
        } finally {
            own.opening = false;
        }
    }

    /** Returns the value for {@link HeldLocks#progress}. */
    static Object progress(UndoLog log) {
        return new Progress(
                log.epochs().peek(),
                log.scopeEpoch(),
                log.endPosition(),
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

    @Override
    public boolean copyPartsInUse() {
        LogScope own = log.scope(depth);
        for (int i = 0; ScopeSlot.hasWriteGuards && log.completion != null && i < depth; i++) {
            LogScope outer = log.scope(i);
            actsFor = outer.actsFor();
            outer.withTouches(theirs -> theirs.all().stream()
                    .filter(each -> each.certain && each.unlocked == null && CopyRules.isCopied(each.object))
                    .map(each -> each.object)
                    .forEach(part -> own.touches().add(part, PartLayout.of(part).forWalk(part), /* certain= */ true)));
            Objects.requireNonNullElse(outer.copied, Set.of()).forEach(each -> UndoLog.copyRead(each, log));
        }
        return ScopeSlot.hasWriteGuards && (own.touches != null || own.copied != null);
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
        boolean releasesLocks = transaction.hasSharedFrom(locksBefore);
        boolean isRestored = log.scope(depth).rollBack(/* handsOver= */ !releasesLocks);
        if (!isRestored) {
            return false;
        }
        // Even so, the rollback may have logged entries again for the enclosing scope. Those still need the locks.
        if (releasesLocks && log.endPosition() == start) {
            transaction.releaseSharedFrom(locksBefore);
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
