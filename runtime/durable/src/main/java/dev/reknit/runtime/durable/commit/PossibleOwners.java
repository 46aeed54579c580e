package dev.reknit.runtime.durable.commit;

import dev.reknit.runtime.durable.changes.CommitView;
import dev.reknit.runtime.encoding.write.Elements;
import dev.reknit.runtime.encoding.write.GraphWalk;
import dev.reknit.runtime.encoding.write.ObjectTable;
import dev.reknit.runtime.state.ChangeTracker;
import dev.reknit.runtime.state.InstanceLock;
import dev.reknit.runtime.state.Marked;
import dev.reknit.runtime.state.PartOwners;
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
 * owner counts, unless a short search finds the part in an object that this thread has locked.
 */
final class PossibleOwners {
    /** The number of objects and elements after which a search gives up. */
    private static final int MAX_SEARCH = 1_000;

    /** The objects that the search of each locked owner has found. */
    private final Map<Object, Set<Object>> searched = new IdentityHashMap<>(0);

    /** Returns the owners of a part that this thread has not locked; none if a locked one contains the part. */
    List<Object> unlocked(Object part) {
        List<Object> all = part instanceof Marked ? byMark(part) : PartOwners.roots(part);
        List<Object> unlocked = new ArrayList<>(0);
        List<Object> locked = new ArrayList<>(0);
        all.forEach(root -> (InstanceLock.of(root).isHeldByCurrentThread() ? locked : unlocked).add(root));
        boolean isInLocked = !unlocked.isEmpty()
                && locked.stream()
                        .anyMatch(root -> searched.computeIfAbsent(root, PossibleOwners::firstParts)
                                .contains(part));
        return isInLocked ? List.of() : unlocked;
    }

    private static List<Object> byMark(Object part) {
        List<Object> roots = new ArrayList<>(1);
        for (ChangeTracker each : ChangeTracker.sharersAndOwner(part)) {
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
