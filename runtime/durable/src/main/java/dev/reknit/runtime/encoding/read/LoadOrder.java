package dev.reknit.runtime.encoding.read;

import dev.reknit.runtime.encoding.stored.Kind;
import dev.reknit.runtime.encoding.stored.StoredGraph;
import dev.reknit.runtime.encoding.types.Saveable;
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
 *
 * <p>A part can also be unfinished in a second way: a hashed or sorted collection <i>waits</i> in {@link
 * DeferredContents} until its keys are complete. {@link #finishPartsOf} resumes such collections too, unless they need
 * an eager object.
 */
final class LoadOrder {
    /**
     * The nesting depth up to which eager objects receive completely loaded arguments. Beyond it, the nesting must end
     * to protect the stack. So the inner eager objects are created first, and the arguments that are saved field by
     * field lack the fields that need another eager object.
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

    /** The slots that {@link #finishPartsOf} has visited. All its calls share the set, so each slot is visited once. */
    private final BitSet reached = new BitSet();

    /** The same for {@link #makeDeepestFirst}. */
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
        boolean before = loader.deferred.setFilling(false);
        do {
            while (!queue.isEmpty() || (nested == 0 && !postponedInOrder.isEmpty())) {
                if (queue.isEmpty()) {
                    loadIfPostponed(postponedInOrder.take());
                } else {
                    loadOrPostpone(queue.take());
                }
            }
            // A reload of a shared object then updates the live parts that it keeps. Each may queue more work.
        } while (loader.reuse != null && loader.reuse.updateNext());
        boolean _ = loader.deferred.setFilling(before);
    }

    private void loadOrPostpone(int slot) {
        if (!eager.isNeededToFill(slot)) {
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
        if (isNestedTooDeep()) {
            makeDeepestFirst(parts);
        }
        Deque<Integer> toVisit = new ArrayDeque<>(parts);
        for (Integer next = toVisit.poll(); next != null; next = toVisit.poll()) {
            boolean isCreated = stored.slots().objects[next] != null;
            if (reached.get(next) || !isCreated || (isNestedTooDeep() && isSavedByFields(next))) {
                continue;
            }
            reached.set(next);
            finishIfPossible(next);
            stored.valueSkipper().object(stored, next, each -> toVisit.add(stored.slot(each)));
        }
        nested--;
    }

    /** Completes a postponed or waiting part, unless that needs an object whose creation is waiting for this call. */
    private void finishIfPossible(int slot) {
        boolean isUnfinished = postponed.get(slot) || loader.deferred.isWaiting(slot);
        if (isUnfinished && !eager.fillingNeedsOneOf(slot, underWay)) {
            loadIfPostponed(slot);
            loader.deferred.resumeIfWaiting(slot, eager::isNeededToFill);
            loadAndFill();
        }
    }

    private boolean isNestedTooDeep() {
        return nested > MAX_NESTED;
    }

    /**
     * Creates the eager objects that some parts lead to, innermost first, since records and collections can nest deeper
     * than the stack allows. The search stops at objects that are saved field by field.
     */
    private void makeDeepestFirst(List<Integer> parts) {
        Deque<Integer> open = new ArrayDeque<>(parts);
        for (Integer next = open.poll(); next != null; next = open.poll()) {
            if (next < 0) { // The complement of a slot, pushed below: all that it refers to has been visited.
                int slot = ~next;
                if (eager.has(slot) && !underWay.get(slot) && !eager.fillingNeedsOneOf(slot, underWay)) {
                    Object _ = loader.object(stored.slots().number(slot)); // Creates and queues the object.
                }
            } else if (!visitedDeepestFirst.get(next) && !isSavedByFields(next)) {
                visitedDeepestFirst.set(next);
                open.push(~next);
                stored.valueSkipper().object(stored, next, each -> open.push(stored.slot(each)));
            }
        }
    }

    /** Loads the queued objects, and then fills the waiting collections that need no eager object. */
    private void loadAndFill() {
        drain();
        loader.deferred.resumeAllBut(eager::isNeededToFill);
    }

    private boolean isSavedByFields(int slot) {
        return stored.typeOf(slot).descriptor.kind() == Kind.OBJECT;
    }
}
