package dev.reknit.runtime.durable.commit;

import dev.reknit.runtime.durable.changes.CommitView;
import dev.reknit.runtime.encoding.types.SaveableSerializer;
import dev.reknit.runtime.encoding.write.Elements;
import dev.reknit.runtime.encoding.write.GraphWalk;
import dev.reknit.runtime.encoding.write.ObjectTable;
import dev.reknit.runtime.state.ChangeTracker;
import dev.reknit.runtime.state.InstanceLock;
import dev.reknit.runtime.state.Marked;
import dev.reknit.runtime.state.PartOwners;
import dev.reknit.runtime.state.StateRoots;
import dev.reknit.runtime.state.UndoLog;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Finds the durable objects that may contain a {@linkplain dev.reknit.runtime.durable part}. Not thread-safe.
 *
 * <p>After a move, the order of a part's owners does not tell the present one. A part that returns to a former owner is
 * not new to that object, and a former owner also encodes the new children of a part that it has given away. So each
 * owner counts, unless a short search finds the part in an object that this thread has locked, or among the parts that the call has taken out of one.
 */
public final class PossibleOwners {
    /** The number of objects and elements after which a search gives up. */
    private static final int MAX_SEARCH = 1_000;

    /** The objects that the search of each locked owner has found. */
    private final Map<Object, Set<Object>> searched = new IdentityHashMap<>(0);

    /** The owner of each part that the call has taken out of a locked one, according to the undo log up to {@link #logRead}. */
    private final Map<Object, Object> takenOut = new IdentityHashMap<>(0);

    private int logRead;

    PossibleOwners() {}

    /** Returns the owners of a part that this thread has not locked, the newest first; none if a locked one contains the part. */
    List<Object> unlocked(Object part) {
        List<Object> all = all(part);
        List<Object> unlocked = new ArrayList<>(0);
        List<Object> locked = new ArrayList<>(0);
        all.forEach(root -> (InstanceLock.of(root).isHeldByCurrentThread() ? locked : unlocked).add(root));
        boolean isInLocked = !unlocked.isEmpty()
                && !locked.isEmpty()
                && (locked.stream()
                                .anyMatch(root -> searched.computeIfAbsent(root, PossibleOwners::firstParts)
                                        .contains(part))
                        || isTakenOut(part, locked));
        return isInLocked ? List.of() : unlocked;
    }

    private boolean isTakenOut(Object part, List<Object> lockedOwners) {
        if (!takenOut.containsKey(part) && UndoLog.current() instanceof UndoLog log) {
            Map<Object, Object> replaced = new IdentityHashMap<>();
            StateRoots.forEachReplaced(log, Math.min(logRead, log.endPosition()), (holder, old) -> {
                List<Object> owners = all(holder);
                if (owners.size() == 1
                        && InstanceLock.of(owners.getFirst()).isHeldByCurrentThread()
                        && !SaveableSerializer.isOwner(old)
                        && !takenOut.containsKey(old)) {
                    replaced.put(old, owners.getFirst());
                }
            });
            logRead = log.endPosition();
            replaced.forEach((old, owner) -> firstParts(old).forEach(each -> takenOut.putIfAbsent(each, owner)));
        }
        return lockedOwners.stream().anyMatch(each -> each == takenOut.get(part));
    }

    /** Returns whether one of the owners of a part is locked by this thread, and contains it. Searches without a limit. */
    public static boolean isInLocked(Object part) {
        for (Object root : all(part)) {
            if (InstanceLock.listenerOf(root) instanceof CommitTarget target
                    && target.calls().object().isLocked()) {
                CommitView state = target.calls().forCommit();
                if (state.watchList().suspend(() -> UndoLog.readPaused(() -> state.has(part)))) {
                    return true;
                }
            }
        }
        return false;
    }

    private static List<Object> all(Object part) {
        if (!(part instanceof Marked)) {
            return PartOwners.roots(part);
        }
        List<Object> roots = new ArrayList<>(1);
        for (ChangeTracker each : ChangeTracker.sharersAndOwner(part).reversed()) {
            CommitView state = CommitView.of(each);
            Object root = state == null ? null : state.object().object();
            if (root != null) {
                roots.add(root);
            }
        }
        return roots;
    }

    private static Set<Object> firstParts(Object root) {
        return UndoLog.readPaused(() -> {
            Set<Object> found = Collections.newSetFromMap(new IdentityHashMap<>());
            GraphWalk walk = new GraphWalk(ObjectTable.lookingOn(), root);
            long work = 0;
            while (!walk.isDone()) {
                found.add(walk.next());
                work += 1L + Elements.count(walk.next());
                if (work > MAX_SEARCH) {
                    break;
                }
                boolean _ = walk.read();
            }
            return found;
        });
    }
}
