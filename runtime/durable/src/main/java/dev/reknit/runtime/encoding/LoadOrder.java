package dev.reknit.runtime.encoding;

import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Deque;
import java.util.List;

/**
 * Says when the objects that a {@link GraphDecoding} has made get their fields and contents: in the order in which they were made, so that deep structures
 * need no deep stack. One that refers to an {@linkplain EagerObjects eager object} is postponed until all others have theirs. It gets its other fields
 * before, since it may be a key itself. For one thread.
 */
final class LoadOrder {
    /** How many eager objects are made within each other with whole parts; for further ones, woven objects have only what needs no other. */
    private static final int MOST_NESTED = 8;

    private final GraphDecoding graph;
    private final StoredGraph stored;
    private final EagerObjects eager;
    private final BitSet underWay;
    private final Made queue = new Made();
    private final BitSet postponed = new BitSet();
    private final Made postponedInOrder = new Made();

    /** What was looked at as a part of an eager object. */
    private final BitSet reached = new BitSet();

    private final BitSet prepared = new BitSet();

    /** How many eager objects are being made. */
    private int nested;

    /**
     * Creates an empty one.
     *
     * @param underWay has the slots of the objects that are made or being made
     */
    LoadOrder(GraphDecoding graph, StoredGraph stored, EagerObjects eager, BitSet underWay) {
        this.graph = graph;
        this.stored = stored;
        this.eager = eager;
        this.underWay = underWay;
    }

    void clear() {
        queue.clear();
        postponed.clear();
        postponedInOrder.clear();
        reached.clear();
        prepared.clear();
        nested = 0;
    }

    /** An object was made. */
    void add(int slot) {
        queue.add(slot);
    }

    /** Loads all that was made; while an eager object is being made, not what needs another. */
    void drain() {
        boolean before = graph.late().now(false);
        while (!queue.isEmpty() || (nested == 0 && !postponedInOrder.isEmpty())) {
            if (queue.isEmpty()) {
                loadIfPostponed(postponedInOrder.take());
            } else {
                loadOrPostpone(queue.take());
            }
        }
        boolean unused = graph.late().now(before);
    }

    private void loadOrPostpone(int slot) {
        if (!eager.isNeededBy(slot)) {
            graph.load(slot);
            return;
        }
        postponed.set(slot);
        postponedInOrder.add(slot);
        if (stored.slots().objects[slot] instanceof Saveable) {
            graph.loadWithoutEager(slot);
        }
    }

    private void loadIfPostponed(int slot) {
        if (postponed.get(slot)) {
            postponed.clear(slot);
            graph.load(slot);
        }
    }

    /** Makes the parts of an eager object whole, as far as they do not need that. */
    void finishPartsOf(int slot) {
        nested++;
        loadAndFill();
        List<Integer> parts = eager.parts(slot);
        if (nested > MOST_NESTED) {
            makeDeepestFirst(parts);
        }
        Deque<Integer> ahead = new ArrayDeque<>(parts);
        for (Integer next = ahead.poll(); next != null; next = ahead.poll()) {
            if (!reached.get(next)
                    && stored.slots().objects[next] != null
                    && (nested <= MOST_NESTED || !isWoven(next))) {
                reached.set(next);
                if ((postponed.get(next) || graph.late().isWaiting(next)) && !eager.needsOneOf(next, underWay)) {
                    loadIfPostponed(next);
                    graph.late().fillIfWaiting(next, eager::isNeededBy);
                    loadAndFill();
                }
                stored.scan().object(stored, next, each -> ahead.add(stored.slot(each)));
            }
        }
        nested--;
    }

    /** Records in lists in records may go on for ever. Those within are made first, so that each finds its parts there. */
    private void makeDeepestFirst(List<Integer> parts) {
        Deque<Integer> open = new ArrayDeque<>(parts);
        for (Integer next = open.poll(); next != null; next = open.poll()) {
            if (next < 0) {
                if (eager.has(~next) && !underWay.get(~next) && !eager.needsOneOf(~next, underWay)) {
                    Object unused = graph.object(stored.slots().number(~next));
                }
            } else if (!prepared.get(next) && !isWoven(next)) {
                prepared.set(next);
                open.push(~next);
                stored.scan().object(stored, next, each -> open.push(stored.slot(each)));
            }
        }
    }

    private void loadAndFill() {
        drain();
        graph.late().fillAllBut(eager::isNeededBy);
    }

    private boolean isWoven(int slot) {
        return stored.typeOf(slot).descriptor.kind() == Kind.OBJECT;
    }
}
