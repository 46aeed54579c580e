package dev.reknit.runtime.state;

import static dev.reknit.runtime.state.IdentitySets.newSet;

import dev.reknit.runtime.state.copy.GraphSnapshot;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Restores an untracked object of the state that a call receives as an argument, as in {@code ship(find(1))}. Only a
 * search of the state shows whether it has an object. So the call copies each argument whose class the state declares,
 * and a rollback searches for those that have changed. The others keep their changes.
 *
 * <p>An instance serves one outermost call at a time. A durable object knows its parts, and needs none.
 *
 * @hidden Linkage for woven code; not part of the API.
 */
public final class ArgumentParts {
    private static final int MAX_REUSED = 16;

    /** The objects that were copied only because an argument leads to them. */
    private final Set<Object> doubtful = newSet();

    /** The receivers of those arguments, and the objects that calls have since copied as state. */
    final Set<@Nullable Object> roots = newSet();

    /** The objects that the latest rollback has not restored from their copies. */
    final Set<Object> outsideState = newSet();

    private ArgumentParts() {}

    /** Called on entry to a checkpointed method, for a parameter whose class occurs in the state of the receiver. */
    public static void meet(@Nullable Object argument, UndoLog log) {
        LogScope scope = log.scopes().innermost();
        Object receiver = scope.receiver();
        if (argument == null
                || receiver == null
                || !CopyRules.needsCopy(argument)
                || CopyingScope.isImmutableRecord(argument)
                || scope.listener() != null
                || scope.hasCopied(argument)
                || scope.hasTouched(argument)
                || log.newObjects.mayBeReplayed()) {
            return;
        }
        ArgumentParts parts = log.scopes().argumentParts;
        if (parts == null) {
            parts = log.scopes().spareArgumentParts != null ? log.scopes().spareArgumentParts : new ArgumentParts();
            log.scopes().argumentParts = parts;
        }
        parts.roots.add(receiver);
        scope.copyPossiblePart(argument).forEach(parts.doubtful::add);
    }

    /** Returns this instance for another call; null if it has grown, which would make each call clear large sets. */
    @Nullable
    ArgumentParts emptied() {
        if (doubtful.size() + roots.size() > MAX_REUSED) {
            return null;
        }
        doubtful.clear();
        roots.clear();
        outsideState.clear();
        return this;
    }

    /** Finds the changed objects to which no state leads, before the rollback of a scope. */
    void findOthers(LogScope scope) {
        UndoLog log = scope.log;
        UndoLog paused = UndoLog.pause();
        try {
            outsideState.clear();
            for (EntryCursor entry = new EntryCursor(log, scope.start()); entry.next(); ) {
                if (entry.changed() instanceof GraphSnapshot snapshot) {
                    snapshot.contents().stream()
                            .filter(each -> doubtful.contains(each.object()) && !each.isUnchanged())
                            .forEach(each -> outsideState.add(each.object()));
                }
            }
            if (!outsideState.isEmpty()) {
                for (int i = 0; i < log.depth(); i++) {
                    roots.add(log.scope(i).receiver());
                }
                LibraryParts.searchFor(outsideState, log).removeReachable(roots);
            }
        } catch (RuntimeException | LinkageError | VirtualMachineError unreadable) {
            outsideState.clear(); // The rollback must run, and then restores those objects too.
        } finally {
            UndoLog.resume(paused);
        }
    }
}
