package dev.reknit.runtime.encoding.read;

import dev.reknit.runtime.encoding.Saveable;
import dev.reknit.runtime.encoding.stored.Kind;
import dev.reknit.runtime.encoding.stored.StoredGraph;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Deque;
import java.util.List;

/**
 * Schedules the loading of fields and contents for an {@link ObjectLoader}. Objects are loaded in order of creation, so
 * that deep structures need no deep stack. Not thread-safe.
 *
 * <p>An object that refers to an {@linkplain EagerObjects eager object} is postponed until all others are loaded. Its
 * fields that need no eager object are loaded at once, since it may itself be a key.
 *
 * <p>For example, a field holds {@code Set.of(customer)}. Creating that set hashes the customer, so the customer must
 * be loaded first. The set's serializer therefore calls {@link #finishPartsOf} in the middle of its work, which
 * re-enters {@link #drain}. Loading the customer may create another eager object, so these calls nest. Postponing the
 * holders of eager objects keeps the nesting low: a nested call loads only those that its own parts lead to.
 */
final class LoadOrder {
    /**
     * The nesting depth up to which eager objects receive completely loaded arguments. Beyond it, woven objects among
     * the arguments lack the fields that need another eager object.
     */
    private static final int MAX_NESTED = 8;

    private final ObjectLoader loader;
    private final StoredGraph stored;
    private final EagerObjects eager;
    /** The loader's set of the slots whose objects are created or under construction. */
    private final BitSet underWay;

    /** The slots whose objects are created, and neither loaded nor postponed. */
    private final FillQueue queue = new FillQueue();

    /** The postponed slots that are not loaded yet. {@link #postponedInOrder} may still list loaded ones. */
    private final BitSet postponed = new BitSet();

    private final FillQueue postponedInOrder = new FillQueue();

    /** The slots that were visited as reachable from an eager object. */
    private final BitSet reached = new BitSet();

    /** The slots that {@link #makeDeepestFirst} has visited. */
    private final BitSet visitedDeepestFirst = new BitSet();

    /** The number of eager objects under construction. */
    private int nested;

    LoadOrder(ObjectLoader loader, StoredGraph stored, EagerObjects eager, BitSet underWay) {
        this.loader = loader;
        this.stored = stored;
        this.eager = eager;
        this.underWay = underWay;
    }

    void clear() {
        queue.clear();
        postponed.clear();
        postponedInOrder.clear();
        reached.clear();
        visitedDeepestFirst.clear();
        nested = 0;
    }

    /** Queues a newly created object for loading. */
    void add(int slot) {
        queue.add(slot);
    }

    /** Loads all queued objects. While an eager object is under construction, skips those that need another one. */
    void drain() {
        // Even if the caller is filling a deferred collection, those that are loaded here must wait for their keys.
        boolean before = loader.deferred().setFilling(false);
        do {
            while (!queue.isEmpty() || (nested == 0 && !postponedInOrder.isEmpty())) {
                if (queue.isEmpty()) {
                    loadIfPostponed(postponedInOrder.take());
                } else {
                    loadOrPostpone(queue.take());
                }
            }
        } while (loader.reuse != null && loader.reuse.updateNext()); // Updating a live object may queue more work.
        boolean unused = loader.deferred().setFilling(before);
    }

    private void loadOrPostpone(int slot) {
        if (!eager.isNeededBy(slot)) {
            loader.load(slot);
            return;
        }
        postponed.set(slot);
        postponedInOrder.add(slot);
        if (stored.slots().objects[slot] instanceof Saveable) {
            loader.loadWithoutEager(slot);
        }
    }

    private void loadIfPostponed(int slot) {
        if (postponed.get(slot)) {
            postponed.clear(slot);
            loader.load(slot);
        }
    }

    /** Loads the objects reachable from an eager object, except those that depend on an object under construction. */
    void finishPartsOf(int slot) {
        nested++;
        loadAndFill();
        List<Integer> parts = eager.parts(slot);
        if (nested > MAX_NESTED) {
            makeDeepestFirst(parts);
        }
        Deque<Integer> toVisit = new ArrayDeque<>(parts);
        for (Integer next = toVisit.poll(); next != null; next = toVisit.poll()) {
            boolean isCreated = stored.slots().objects[next] != null;
            if (reached.get(next) || !isCreated || (nested > MAX_NESTED && isWoven(next))) {
                continue;
            }
            reached.set(next);
            // Complete an unfinished part now, unless that needs an object whose creation is waiting for this call.
            boolean isUnfinished = postponed.get(next) || loader.deferred().isWaiting(next);
            if (isUnfinished && !eager.needsOneOf(next, underWay)) {
                loadIfPostponed(next);
                loader.deferred().fillIfWaiting(next, eager::isNeededBy);
                loadAndFill();
            }
            stored.scan().object(stored, next, each -> toVisit.add(stored.slot(each)));
        }
        nested--;
    }

    /** Creates the innermost records first, since records and lists can nest deeper than the stack allows. */
    private void makeDeepestFirst(List<Integer> parts) {
        Deque<Integer> open = new ArrayDeque<>(parts);
        for (Integer next = open.poll(); next != null; next = open.poll()) {
            if (next < 0) { // The complement of a slot, pushed below: all that it refers to has been visited.
                int slot = ~next;
                if (eager.has(slot) && !underWay.get(slot) && !eager.needsOneOf(slot, underWay)) {
                    Object unused = loader.object(stored.slots().number(slot));
                }
            } else if (!visitedDeepestFirst.get(next) && !isWoven(next)) {
                visitedDeepestFirst.set(next);
                open.push(~next);
                stored.scan().object(stored, next, each -> open.push(stored.slot(each)));
            }
        }
    }

    private void loadAndFill() {
        drain();
        loader.deferred().fillAllBut(eager::isNeededBy);
    }

    private boolean isWoven(int slot) {
        return stored.typeOf(slot).descriptor.kind() == Kind.OBJECT;
    }
}
