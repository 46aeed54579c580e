package dev.reknit.runtime.encoding.write;

import com.github.benmanes.caffeine.cache.Caffeine;
import dev.reknit.RefusedCallException;
import dev.reknit.runtime.encoding.types.AfterRecoveryStep;
import dev.reknit.runtime.encoding.types.FixedObjects;
import dev.reknit.runtime.encoding.types.FormSerializer;
import dev.reknit.runtime.encoding.types.Saveable;
import dev.reknit.runtime.encoding.types.Serializers;
import dev.reknit.runtime.state.ChangeTracker;
import dev.reknit.runtime.state.Marked;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Remembers two facts about the instances of unwoven classes in a shared object, whose writes no barrier reports.
 * Guarded by the graph's lock.
 *
 * <ul>
 *   <li>An instance is <i>decoded</i> if a load has created it. A reload updates only those in place, because an object
 *       from the application may be a constant, or be in use elsewhere. Each load computes this set for its new table.
 *   <li>An instance is <i>replaced</i> if a reload has created another one, its <i>successor</i>, under its number. A
 *       call must not change a replaced one, because the change would not be saved. This set passes from table to
 *       table.
 * </ul>
 */
public final class ReloadedParts {
    private final NumberSet decoded = new NumberSet();

    /** Whether the graph is that of a shared object. */
    public boolean isShared;

    /**
     * Maps each replaced object to its former number, which its successor has taken over. The keys are held weakly and
     * compared by identity. Null until the first is added.
     */
    private @Nullable Map<Object, Long> replaced;

    /** Returns whether an object is saved field by field, but is not woven, a record or of a supported library. */
    public static boolean isUnwoven(Object object) {
        return !(object instanceof Saveable || object instanceof Record) && AfterRecoveryStep.concerns(object);
    }

    /** Takes over the replaced objects from the table that the graph had before a reload. */
    public void inheritReplaced(ReloadedParts former) {
        replaced = former.replaced;
    }

    /** Notes that a load has created the object with a number. */
    public void addDecoded(long number) {
        decoded.add(number);
    }

    /** Treats an object as one from the application, because it may have other holders. */
    public void removeDecoded(long number) {
        decoded.remove(number);
    }

    public boolean isDecoded(long number) {
        return decoded.has(number);
    }

    /**
     * Notes that an object and the untracked objects in it are replaced, until {@link #removeReplaced}. Skips those
     * with a serialized form, whose fields may change while their saved state does not.
     */
    public void addReplaced(Object part, ObjectTable table) {
        if (replaced == null) {
            replaced = Caffeine.newBuilder()
                    .weakKeys()
                    .executor(Runnable::run)
                    .<Object, Long>build()
                    .asMap();
        }
        Deque<Object> toVisit = new ArrayDeque<>(List.of(part));
        for (Object next = toVisit.poll(); next != null; next = toVisit.poll()) {
            if (!(next instanceof Marked || Serializers.of(next) instanceof FormSerializer)
                    && replaced.putIfAbsent(next, table.number(next)) == null) {
                table.forEachCompared(next, toVisit::add);
            }
        }
    }

    /** Keeps a part of an earlier state out of a shared object, since it may have a rejected edit or lack a change. */
    public void checkAdded(Object part) {
        if (isShared && (isReplaced(part) || ChangeTracker.isOrphan(part)) && !FixedObjects.isFixed(part)) {
            throw new RefusedCallException("The call was rolled back: it would store an outdated "
                    + part.getClass().getTypeName() + ". Get and change the part in one transaction, or change a copy");
        }
    }

    public boolean isReplaced(Object object) {
        return replaced != null && replaced.containsKey(object);
    }

    /**
     * Returns whether a graph may contain a successor of the given objects, which would lack a change to them.
     *
     * @param table the table that has numbered the successors
     * @param walk a new walk of that table's graph, or of a graph to which a successor may have been moved
     */
    public boolean mayReachSuccessor(List<Object> objects, ObjectTable table, GraphWalk walk) {
        Set<Long> successors = new HashSet<>();
        for (Object each : objects) {
            Long number = replaced == null ? null : replaced.get(each);
            if (number != null && number != 0) {
                successors.add(number);
            }
        }
        while (!walk.isDone() && !successors.contains(table.number(walk.next()))) {
            boolean _ = walk.read();
        }
        return !walk.isDone() || walk.isIncomplete();
    }

    /** Notes that an object is no longer replaced: it has stayed in the graph, or has returned to it. */
    public void removeReplaced(Object part) {
        if (replaced != null) {
            replaced.remove(part);
        }
    }
}
