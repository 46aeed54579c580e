package dev.reknit.runtime.state;

import static dev.reknit.runtime.state.IdentitySets.newSet;

import dev.reknit.runtime.state.codecs.SavedContents;
import dev.reknit.runtime.state.copy.GraphSnapshot;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides which changed objects a rollback restores: those that a {@linkplain StateRoots root} leads to, now or by an
 * old value in the log. The log has every write of its thread, so the rollback spares all other objects. The parts of
 * durable objects need no root. Nor do the objects that a running caller has created, which may still join the state.
 *
 * <p>Only a {@link StateSearch} shows that an object is not state. To avoid the search, a call notes the references
 * that it reads from the state. If these lead from the roots to all changed objects, nothing is searched. The notes are
 * bounded, and decide only the cost.
 *
 * @hidden Linkage for woven code; not part of the API.
 */
public final class StateReach {
    /** The number of references that a call notes. A longer call can afford a search. */
    private static final int MAX_READS = 1 << 13;

    private final UndoLog log;

    /** Pairs of a holder and the value that was read from it. */
    private @Nullable Object[] reads = new Object[32];

    private int readsEnd;

    /** The changed objects that the latest rollback has spared. */
    private Set<Object> outside = Set.of();

    /** The objects that the running rollback knows to be state; null until it needs them. */
    private @Nullable Set<Object> state;

    /** The changed objects that it has not found so far; null if there are none. */
    private @Nullable Set<Object> sought;

    StateReach(UndoLog log) {
        this.log = log;
    }

    // ---- during the call

    /** Called after a read of a state field or of an array element. */
    public static void read(Object holder, @Nullable Object value, UndoLog log) {
        StateReach reach = log.reach;
        int end = reach.readsEnd;
        if (value == null || value instanceof String || (end > 0 && reach.reads[end - 1] == value)) {
            return;
        }
        if (end == reach.reads.length) {
            if (end == 2 * MAX_READS) {
                return;
            }
            reach.reads = Arrays.copyOf(reach.reads, 2 * end);
        }
        reach.reads[end] = holder;
        reach.reads[end + 1] = value;
        reach.readsEnd = end + 2;
    }

    /** Called before a tracked collection returns an element that needs no copy. */
    public static void read(Object collection, @Nullable Object element) {
        UndoLog log = UndoLog.current();
        if (log != null && element instanceof Marked) {
            read(collection, element, log);
        }
    }

    /** Drops all references, after the outermost scope. */
    void clear() {
        Arrays.fill(reads, 0, readsEnd, null);
        readsEnd = 0;
        if (!outside.isEmpty()) {
            outside = Set.of();
        }
    }

    /** Removes from a set the objects that some roots lead to, or have led to during the outermost call. */
    public static void removeFormerParts(Set<Object> objects, List<? extends @Nullable Object> roots, UndoLog log) {
        UndoLog paused = UndoLog.pause();
        try {
            StateSearch.withOldValues(objects, log).removeReachable(roots);
        } finally {
            UndoLog.resume(paused);
        }
    }

    // ---- rollback

    /** Returns whether the running rollback leaves an object alone, so that it can have no conflict. */
    boolean isOutside(Object object) {
        return outside.contains(object);
    }

    /** Has the rollback of the innermost scope spare the changed objects that are not state. */
    void spareOthers(LogScope scope) {
        outside = Set.of();
        // A replayed call must have the result that an earlier release has produced, which spared only libraries.
        boolean isReplayed = log.scopes().isWithinReplayedCall(scope);
        if (isReplayed && !CopyRules.hasWovenLibraries) {
            return;
        }
        UndoLog paused = UndoLog.pause();
        try {
            for (EntryCursor entry = new EntryCursor(log, scope.start()); entry.next(); ) {
                examine(entry, scope);
            }
            Set<Object> others = sought;
            if (others != null) {
                others.removeIf(each -> isReplayed && each instanceof Marked && !CopyRules.isOfWovenLibrary(each));
                removeState(others, scope);
                outside = others;
                if (log.rollback().spared.addAll(others)) {
                    log.invalidateStamps(); // They must not outlive the entries that are not undone.
                }
            }
        } catch (RuntimeException | LinkageError | VirtualMachineError unreadable) {
            // The rollback must run, and then restores those objects too.
        } finally {
            state = null;
            sought = null;
            UndoLog.resume(paused);
        }
    }

    private void examine(EntryCursor entry, LogScope scope) {
        Object changed = entry.undo() == CacheLog.KEY ? entry.firstValue() : entry.target();
        if (changed instanceof GraphSnapshot snapshot) {
            examine(snapshot, scope);
        } else if (changed == null
                || changed == scope.receiver()
                || changed instanceof Undo
                || changed instanceof UndoGroup
                || entry.undo() instanceof TouchUndo // Touches restores only the parts of durable objects.
                || isDurablePart(changed, scope)) {
            return;
        } else if (CopyRules.isOfWovenLibrary(changed)
                && log.newObjects.isBornSince(log.scopeEpoch(), entry.creation())) {
            log.rollback().spared.add(changed); // It keeps its contents, as a new object of an unwoven library does.
            log.invalidateStamps();
        } else if (isCreatedByACall(changed, entry.creation(), scope)) {
            state(scope).add(changed);
        } else if (entry.undo() != ArrayLog.WHOLE || ArrayLog.isChanged(changed, entry.firstValue())) {
            seek(changed, scope);
        }
    }

    private void examine(GraphSnapshot snapshot, LogScope scope) {
        Object root = snapshot.root();
        if (root != null
                && (root == scope.receiver()
                        || isDurablePart(root, scope)
                        || state(scope).contains(root))) {
            return;
        }
        for (SavedContents<?, ?> each : snapshot.contents()) {
            if (!isDurablePart(each.object(), scope) && !each.isUnchanged()) {
                seek(each.object(), scope);
            }
        }
        snapshot.unsaved().forEach(each -> seek(each.object(), scope));
    }

    private void seek(Object changed, LogScope scope) {
        if (!state(scope).contains(changed)) {
            sought = sought != null ? sought : newSet();
            sought.add(changed);
        }
    }

    private boolean isDurablePart(Object object, LogScope scope) {
        if (object instanceof Marked marked) {
            return ChangeTracker.hasNumber(marked) || log.scopes().isForeign(marked);
        }
        CommitListener listener = scope.listener();
        StateParts parts = listener == null ? null : listener.parts();
        return parts != null && parts.isKnown(object);
    }

    /** Returns whether a running call has created an object. {@link NewObjects} spares those of the failed call. */
    private boolean isCreatedByACall(Object object, long loggedCreation, LogScope scope) {
        return object instanceof Marked marked
                && (log.newObjects.isBornInOutermostCall(loggedCreation)
                        || log.newObjects.isBornInOutermostCall(marked.reknit$birth()))
                && !log.roots.isUnrestored(object, scope);
    }

    /** Returns the roots, and the objects to which the noted references lead from them. */
    private Set<Object> state(LogScope scope) {
        if (state == null) {
            state = log.roots.all();
            for (int i = 0; i < readsEnd; i += 2) {
                Object holder = reads[i];
                if (state.contains(holder)
                        || (holder instanceof Marked marked
                                && (ChangeTracker.hasNumber(marked)
                                        || InstanceLock.isDurable(holder)
                                        || isCreatedByACaller(marked, scope)))) {
                    state.add(holder);
                    state.add(reads[i + 1]);
                }
            }
        }
        return state;
    }

    private boolean isCreatedByACaller(Marked object, LogScope scope) {
        return isCreatedByACall(object, /* loggedCreation= */ 0, scope)
                && !log.newObjects.isBornSince(log.scopeEpoch(), object.reknit$birth());
    }

    /** Removes the objects that are state from a set, by a search that also follows the old references in the log. */
    private void removeState(Set<Object> changed, LogScope scope) {
        Set<Object> roots = state(scope);
        Set<Object> newArrays = newSet();
        log.arrays().created.forEach((array, isOfCaller) -> (isOfCaller ? roots : newArrays).add(array));
        changed.removeIf(roots::contains);
        newArrays.removeIf(each -> !changed.remove(each));
        if (!changed.isEmpty()) {
            for (EntryCursor entry = new EntryCursor(log, 0); entry.next(); ) {
                Object target = entry.target();
                if (target != null
                        && entry.position() < scope.start()
                        && isCreatedByACall(target, entry.creation(), scope)) {
                    roots.add(target); // Only its oldest entry shows its creation.
                }
            }
            StateSearch.withOldValues(changed, log).removeReachable(roots);
        }
        changed.addAll(newArrays);
    }
}
