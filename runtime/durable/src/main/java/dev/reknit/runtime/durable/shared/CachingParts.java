package dev.reknit.runtime.durable.shared;

import dev.reknit.runtime.durable.changes.ForeignChanges;
import dev.reknit.runtime.durable.changes.UnsavedState;
import dev.reknit.runtime.durable.changes.WrittenObjects;
import dev.reknit.runtime.encoding.ObjectTable;
import dev.reknit.runtime.encoding.write.GraphWalk;
import dev.reknit.runtime.state.InstanceLock;
import dev.reknit.runtime.state.UndoLog;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Lists the {@linkplain dev.reknit.runtime.durable parts} of a shared object that have transient fields, which may be
 * caches that {@link ConstructedState} has to reset. The state is searched once after each load or checkpoint; from
 * then on, the journal records show the new parts. Guarded by the object's lock.
 */
final class CachingParts implements Consumer<Object> {
    private final UnsavedState state;
    private final Object root;
    private final Set<Object> savedCachingParts = Collections.newSetFromMap(new IdentityHashMap<>());

    private CachingParts(UnsavedState state, Object root) {
        this.state = state;
        this.root = root;
        for (GraphWalk walk = new GraphWalk(state.table(), root); !walk.isDone(); walk.read()) {
            accept(walk.next());
        }
    }

    /**
     * Returns the list that already observes the object's journal records, or else builds and registers one. A reload,
     * a checkpoint file and a record of the whole state each drop the observer.
     */
    static CachingParts of(UnsavedState state, Object root) {
        // ForeignChanges passes each part that a record saves to its observer.
        ForeignChanges foreignChanges = ObjectCopy.foreignChanges(state);
        CachingParts parts =
                foreignChanges.observer() instanceof CachingParts known ? known : new CachingParts(state, root);
        foreignChanges.observe(parts);
        return parts;
    }

    /** Notes an object that has been saved. */
    @Override
    public void accept(Object part) {
        if (isCaching(part)) {
            savedCachingParts.add(part);
        }
    }

    private static boolean isCaching(Object part) {
        return UnsavedFields.of(part.getClass()).mayHaveCache() && !InstanceLock.isDurable(part);
    }

    /** Visits each part at least once, including those that the open transaction has added. */
    void forEach(Consumer<Object> action) {
        ObjectTable table = state.table();
        for (Object each : savedCachingParts) {
            if (table.isSaved(each)) {
                action.accept(each);
            }
        }

        // No record has the new parts yet. Find them by following references from the parts that were written.
        UndoLog log = UndoLog.current();
        Deque<Object> toVisit = new ArrayDeque<>(table.isSaved(root) ? List.of() : List.of(root));
        if (log != null) {
            WrittenObjects.since(log, 0).stream().filter(table::isSaved).forEach(toVisit::add);
        }
        Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        for (Object next = toVisit.poll(); next != null; next = toVisit.poll()) {
            if (seen.add(next)) {
                if (isCaching(next)) {
                    action.accept(next);
                }
                // Encode the part without writing anything, to list the objects that it refers to.
                table.trial().forEachHeld(next, held -> {
                    if (!table.isSaved(held) && !InstanceLock.isDurable(held)) {
                        toVisit.add(held);
                    }
                });
            }
        }
    }
}
