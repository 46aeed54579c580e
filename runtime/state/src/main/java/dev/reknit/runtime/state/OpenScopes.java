package dev.reknit.runtime.state;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The stack of one thread's running checkpointed calls and savepoints. Closed scopes are retained for reuse.
 *
 * @hidden Internal; not part of the API.
 */
public final class OpenScopes {
    private final UndoLog log;
    private final List<LogScope> scopes = new ArrayList<>();
    private int depth;

    /** See {@link TransientLog#keep}. */
    boolean keepsTransients;

    OpenScopes(UndoLog log) {
        this.log = log;
    }

    /** Returns the scope that the next call of {@link #opened} makes the innermost. */
    LogScope next() {
        if (depth == scopes.size()) {
            scopes.add(new LogScope(log, depth));
        }
        return scopes.get(depth);
    }

    void opened() {
        depth++;
    }

    /** Pops the innermost scope. */
    void closed() {
        depth--;
    }

    int depth() {
        return depth;
    }

    /** Returns an open scope; 0 is the outermost. */
    LogScope at(int at) {
        return scopes.get(at);
    }

    public LogScope innermost() {
        return scopes.get(depth - 1);
    }

    /** Returns the id (epoch) of an open scope other than the innermost. The next inner scope stores it. */
    long epochOf(int at) {
        return scopes.get(at + 1).outerEpoch();
    }

    /**
     * Returns the index of the deepest enclosing scope whose epoch is at most the given one, or 0 if there is none.
     * Epochs increase with depth.
     */
    int lastUpTo(long epoch) {
        int low = 0;
        int high = depth - 2;
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            if (epochOf(middle) <= epoch) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }

    /** Returns whether an open scope with this epoch encloses the innermost scope. */
    boolean isEnclosing(long epoch) {
        return depth > 1 && epochOf(lastUpTo(epoch)) == epoch;
    }

    /** Returns the outermost scope on the object that a lock guards; null if there is none. */
    public @Nullable LogScope outermostOn(InstanceLock lock) {
        for (int i = 0; i < depth; i++) {
            if (at(i).isOn(lock)) {
                return at(i);
            }
        }
        return null;
    }

    /**
     * Returns whether an open scope belongs to an object whose calls recovery may run again. Such a call must copy the
     * same objects as in earlier releases, even needlessly, because the hash that checks its replay depends on them.
     */
    boolean mayBeReplayed() {
        return mayBeReplayed(depth);
    }

    /** Like {@link #mayBeReplayed()}, for the calls that enclose a scope. */
    boolean isWithinReplayedCall(LogScope scope) {
        CommitListener listener = scope.listener();
        boolean isInTrial = scope.depth > 0 && listener != null && listener.isTrial(at(scope.depth - 1));
        return mayBeReplayed(isInTrial ? scope.depth - 1 : scope.depth);
    }

    /** Like {@link #mayBeReplayed()}, for this many outer scopes. */
    public boolean mayBeReplayed(int count) {
        for (int i = 0; i < count; i++) {
            CommitListener listener = at(i).listener();
            StateParts parts = listener == null ? null : listener.parts();
            if (listener != null && (parts == null || parts.replaysCalls())) {
                return true;
            }
        }
        return false;
    }

    /** Counts a new entry as redundant in the nearest enclosing scope that has a copy of its collection. */
    public void countIfCopied(Object collection, int references) {
        for (int i = depth - 2; i >= 0; i--) {
            if (at(i).hasCopied(collection)) {
                at(i).redundant.savedAgain(references);
                return;
            }
        }
    }

    /** Returns whether an object may belong to a durable object on which this thread has no call or transaction. */
    public boolean isForeign(Object object) {
        if (!(object instanceof Marked marked) || marked.reknit$mark() == 0) {
            return false;
        }
        if (ChangeTracker.isShared(marked)) {
            return ChangeTracker.sharersAndOwner(marked).stream().anyMatch(each -> !isIn(each));
        }
        ChangeTracker tracker = ChangeTracker.of(marked);
        return tracker != null && !isIn(tracker);
    }

    /** Returns whether this thread has a scope or a transaction lock on a change tracker's object. */
    boolean isIn(ChangeTracker tracker) {
        for (int i = 0; i < depth; i++) {
            if (at(i).isOf(tracker)) {
                return true;
            }
        }
        HeldLocks around = log.transaction();
        return around != null && around.holds(tracker);
    }
}
