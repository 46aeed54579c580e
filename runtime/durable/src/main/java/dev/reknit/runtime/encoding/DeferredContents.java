package dev.reknit.runtime.encoding;

import dev.reknit.runtime.encoding.StoredGraph.Piece;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.IntPredicate;

/**
 * Contents that wait because they ask their elements or keys for a hash or an order: maps and sets whose keys are objects, and changes of them.
 * They are filled when everything else has been read, and those first that a key of another one leads to. Where they lead to each other, some
 * hash is asked of an object that has not all its contents; so in the end, those are filled anew that do not find their keys.
 */
final class DeferredContents {
    private static final int MOST_PASSES = 10;

    private final GraphDecoding graph;
    private final StoredGraph stored;
    private final Map<Integer, Waiting> waiting = new HashMap<>();
    private final Deque<Waiting> order = new ArrayDeque<>();
    private final Deque<Waiting> passedOver = new ArrayDeque<>();
    private final BitSet seen = new BitSet();

    /** Those that have waited since the last {@link #settle}. */
    private final BitSet filled = new BitSet();

    /** Those that lack entries. */
    private final BitSet lacking = new BitSet();

    private boolean now;

    DeferredContents(GraphDecoding graph, StoredGraph stored) {
        this.graph = graph;
        this.stored = stored;
    }

    /** Where an object was left. */
    private record Waiting(int slot, int piece, int at, int count) {}

    void add(int slot, int piece, int at, int count) {
        Waiting added = new Waiting(slot, piece, at, count);
        waiting.put(slot, added);
        order.add(added);
    }

    void clear() {
        waiting.clear();
        order.clear();
        passedOver.clear();
        seen.clear();
        filled.clear();
        lacking.clear();
        now = false;
    }

    /** Whether what is being filled has waited, so that its keys are whole. */
    boolean isNow() {
        return now;
    }

    /** Says so; returns what was said before. */
    boolean now(boolean is) {
        boolean before = now;
        now = is;
        return before;
    }

    /** Fills all. */
    void fillAll() {
        while (!order.isEmpty() || !passedOver.isEmpty()) {
            fillIfWaiting((order.isEmpty() ? passedOver : order).removeFirst().slot, any -> false);
        }
    }

    /** Fills all but some, which are left for {@link #fillAll}. */
    void fillAllBut(IntPredicate later) {
        while (!order.isEmpty()) {
            Waiting next = order.removeFirst();
            if (waiting.containsKey(next.slot) && later.test(next.slot)) {
                passedOver.add(next);
            } else {
                fillIfWaiting(next.slot, later);
            }
        }
    }

    boolean isWaiting(int slot) {
        return waiting.containsKey(slot);
    }

    /** Fills one, and before it those that its keys lead to, but for some. */
    void fillIfWaiting(int slot, IntPredicate later) {
        Waiting next = waiting.get(slot);
        if (next != null) {
            fill(begin(next), later);
        }
    }

    /** One whose keys were made, and the objects that they lead to which are still to be looked at. */
    private record Begun(Waiting waiting, List<Integer> open) {}

    /** Fills it after all that its keys lead to; without recursion, since sets of neighbours lead to each other as far as a graph goes. */
    private void fill(Begun first, IntPredicate later) {
        Deque<Begun> begun = new ArrayDeque<>(List.of(first));
        for (Begun last = begun.peek(); last != null; last = begun.peek()) {
            if (last.open.isEmpty()) {
                end(begun.pop().waiting);
                continue;
            }
            int slot = last.open.remove(last.open.size() - 1);
            if (!seen.get(slot)) {
                seen.set(slot);
                references(slot, last.open);
                Waiting inner = waiting.get(slot);
                if (inner != null && !later.test(slot)) {
                    begun.push(begin(inner));
                }
            }
        }
    }

    private Begun begin(Waiting next) {
        waiting.remove(next.slot);
        List<Integer> open = new ArrayList<>();
        keysOf(next, open);
        for (int each : open) {
            graph.object(stored.slots().number(each));
        }
        graph.drain();
        return new Begun(next, open);
    }

    private void end(Waiting next) {
        filled.set(next.slot);
        boolean before = now(true);
        if (!graph.tryToFill(next.slot, next.piece, next.at, next.count)) {
            lacking.set(next.slot);
        }
        now = before;
        graph.drain();
    }

    /** A map or set has taken two keys for one. */
    void collapsed(int slot) {
        lacking.set(slot);
    }

    /**
     * All is there: fills anew what was filled too early.
     *
     * @param constructed the slots of the objects that their own constructors have made
     * @param broken takes the names of the maps and sets that lack entries, or do not find them, all the same
     */
    void settle(BitSet constructed, Consumer<String> broken) {
        if (filled.isEmpty() && lacking.isEmpty()) {
            return;
        }
        filled.or(lacking);
        int[] all = filled.stream().toArray();
        int[] wrong = forgetHashes(constructed) ? all : wrong(all);
        for (int pass = 0, before = Integer.MAX_VALUE;
                wrong.length > 0 && wrong.length < before && pass < MOST_PASSES;
                pass++) {
            before = pass == 0 ? Integer.MAX_VALUE : wrong.length;
            Arrays.stream(wrong).forEach(each -> fillAnew(each, false));
            wrong = wrong(all);
        }
        for (int each : all) {
            // What a queue has cannot be looked for; and if a comparator still throws, that is to be told.
            if (lacking.get(each) || stored.slots().objects[each] instanceof Queue) {
                fillAnew(each, true);
            }
        }
        Arrays.stream(wrong)
                .forEach(each -> broken.accept(stored.typeOf(each).descriptor.name()));
        filled.clear();
        lacking.clear();
    }

    /** An object may have kept a hash from when it was not whole; whether there was any. */
    private boolean forgetHashes(BitSet constructed) {
        boolean any = false;
        for (int slot = 0; slot < stored.slots().count(); slot++) {
            if (stored.slots().objects[slot] instanceof Saveable made && !constructed.get(slot) && graph.isNew(slot)) {
                any |= Settling.of(made.getClass()).forgetNumbers(made);
            }
        }
        return any;
    }

    private int[] wrong(int[] slots) {
        return Arrays.stream(slots)
                .filter(each -> lacking.get(each) || !findsItsKeys(each))
                .toArray();
    }

    private boolean findsItsKeys(int slot) {
        Object made = stored.slots().objects[slot];
        return !((made instanceof Map<?, ?> map ? map.keySet() : made) instanceof Set<?> keys)
                || keys.stream().allMatch(keys::contains);
    }

    private void fillAnew(int slot, boolean isLast) {
        lacking.clear(slot);
        int at = graph.empty(slot);
        boolean before = now(true);
        if (isLast) {
            graph.fill(slot, -1, at, 0);
        } else if (!graph.tryToFill(slot, -1, at, 0)) {
            lacking.set(slot);
        }
        now = before;
        graph.drain();
        fillAll();
    }

    private void keysOf(Waiting next, List<Integer> to) {
        Descriptor type = stored.typeOf(next.slot).descriptor;
        List<Piece> pieces = stored.pieces(next.slot);
        for (int i = next.piece; i < pieces.size(); i++) {
            ByteInput in = i < 0 ? stored.input(next.slot) : stored.input(pieces.get(i));
            if (i == next.piece) {
                in.at = next.at;
            }
            stored.scan()
                    .keys(
                            type,
                            i >= 0 && pieces.get(i).kind() == ClassTable.CHANGES,
                            in,
                            number -> to.add(stored.slot(number)));
        }
    }

    /** All that an object refers to. */
    private void references(int slot, List<Integer> to) {
        stored.scan().object(stored, slot, number -> to.add(stored.slot(number)));
    }
}
