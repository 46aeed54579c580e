package dev.reknit.runtime.durable.changes;

import com.github.benmanes.caffeine.cache.Caffeine;
import dev.reknit.runtime.encoding.types.FixedObjects;
import dev.reknit.runtime.encoding.write.GraphWalk;
import dev.reknit.runtime.encoding.write.ObjectTable;
import dev.reknit.runtime.state.InstanceLock;
import dev.reknit.runtime.state.StateReach;
import dev.reknit.runtime.state.UndoLog;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The {@linkplain dev.reknit.runtime.durable parts} of shared objects from which a record of another process has removed
 * a reference. That process may have moved such a part, and changed it since, which this process cannot tell from a
 * removal. So a call may use the part only if its object still has it. Thread-safe.
 */
public final class DroppedParts {
    /** Held weakly and by identity; null until the first part is added. */
    private static volatile @Nullable Map<Object, Boolean> all;

    private DroppedParts() {}

    /** Adds the target of a removed reference, and the parts that it leads to. The caller holds the table's lock. */
    static void add(Object target, ObjectTable table) {
        for (GraphWalk walk = new GraphWalk(table, new Object[] {target}); !walk.isDone(); ) {
            Object part = walk.next();
            if (table.isKnown(part) && !InstanceLock.isDurable(part) && !FixedObjects.isFixed(part)) {
                created().put(part, true);
            }
            boolean _ = walk.read();
        }
    }

    private static synchronized Map<Object, Boolean> created() {
        if (all == null) {
            all = Caffeine.newBuilder()
                    .weakKeys()
                    .executor(Runnable::run)
                    .<Object, Boolean>build()
                    .asMap();
        }
        return all;
    }

    public static boolean isEmpty() {
        return all == null;
    }

    public static boolean includes(Object part) {
        Map<Object, Boolean> known = all;
        return known != null && known.containsKey(part);
    }

    /**
     * Returns one of some used parts that none of the locked states has, or has had during the running call; null if
     * there is none. The others are not searched for again.
     */
    public static @Nullable Object firstRemoved(Collection<Object> used, List<CommitView> locked, UndoLog log) {
        Set<Object> missing = Collections.newSetFromMap(new IdentityHashMap<>());
        used.stream().filter(DroppedParts::includes).forEach(missing::add);
        List<Object> sought = List.copyOf(missing);
        for (int i = 0; i < locked.size() && !missing.isEmpty(); i++) {
            locked.get(i).remaining(List.copyOf(missing)).forEach(missing::remove);
        }
        if (!missing.isEmpty()) {
            StateReach.removeFormerParts(
                    missing, locked.stream().map(each -> each.object().object()).toList(), log);
        }
        sought.stream()
                .filter(each -> !missing.contains(each))
                .forEach(each -> created().remove(each));
        return missing.stream().findFirst().orElse(null);
    }
}
