package dev.reknit.runtime.encoding.read;

import dev.reknit.runtime.encoding.Settling;
import dev.reknit.runtime.encoding.stored.ByteInput;
import dev.reknit.runtime.encoding.stored.Descriptor;
import dev.reknit.runtime.encoding.stored.DescriptorTable;
import dev.reknit.runtime.encoding.stored.StoredGraph;
import dev.reknit.runtime.encoding.stored.StoredGraph.Piece;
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
 * Defers filling the collections that call {@code hashCode} or a comparator on their keys: maps and sets whose keys are
 * objects, and all collections with a comparator. Changes with such keys are deferred too. The collections are filled
 * after everything else is loaded, starting with the collections that another collection's keys refer to. If the
 * collections refer to each other, some key is inevitably hashed before it is complete. So at the end, the collections
 * that cannot find their keys are refilled.
 *
 * <p>The loader calls {@link #add} where it stops filling a collection. At the end of the load, it calls
 * {@link #fillAll} and then {@link #refillDefective}. An eager object, such as a {@code Set.of}, needs complete keys
 * earlier, so {@link LoadOrder} fills some collections ahead of time, by {@link #fillAllBut} and
 * {@link #fillIfWaiting}. While {@link #filling} is set, serializers add their keys instead of deferring again.
 */
final class DeferredContents {
    private static final int MAX_PASSES = 10;

    private final ObjectLoader loader;
    private final StoredGraph stored;
    /** The deferred collections whose filling has not resumed, by slot: their index in the stored graph. */
    private final Map<Integer, Waiting> waiting = new HashMap<>();
    /** The collections in the order of their deferral. One that has left {@link #waiting} meanwhile is skipped. */
    private final Deque<Waiting> order = new ArrayDeque<>();
    /** The collections that {@link #fillAllBut} has taken from {@link #order}, and left for {@link #fillAll}. */
    private final Deque<Waiting> postponed = new ArrayDeque<>();
    /** The slots that {@link #fill} has visited in its search for the collections that keys refer to. */
    private final BitSet seen = new BitSet();

    /** The collections that were filled late since the last {@link #refillDefective}. */
    private final BitSet filled = new BitSet();

    /** The collections that lack entries, because keys were treated as equal, or hashing or comparing them threw. */
    private final BitSet lacking = new BitSet();

    private boolean filling;

    DeferredContents(ObjectLoader loader, StoredGraph stored) {
        this.loader = loader;
        this.stored = stored;
    }

    /** Where filling was suspended: the chunk (-1 for the first record), the offset, and the elements added so far. */
    private record Waiting(int slot, int piece, int at, int count) {}

    /** Defers a collection at the position where its filling has stopped; see {@link Waiting}. */
    void add(int slot, int piece, int at, int count) {
        Waiting added = new Waiting(slot, piece, at, count);
        waiting.put(slot, added);
        order.add(added);
    }

    void clear() {
        waiting.clear();
        order.clear();
        postponed.clear();
        seen.clear();
        filled.clear();
        lacking.clear();
        filling = false;
    }

    /** Returns whether a deferred collection is being filled, so that its keys are complete. */
    boolean isFilling() {
        return filling;
    }

    /** Sets whether a deferred collection is being filled, and returns the previous setting. */
    boolean setFilling(boolean value) {
        boolean before = filling;
        filling = value;
        return before;
    }

    /** Fills all deferred collections. */
    void fillAll() {
        while (!order.isEmpty() || !postponed.isEmpty()) {
            fillIfWaiting((order.isEmpty() ? postponed : order).removeFirst().slot, any -> false);
        }
    }

    /** Fills the deferred collections, except those that match {@code later}, which are left for {@link #fillAll}. */
    void fillAllBut(IntPredicate later) {
        while (!order.isEmpty()) {
            Waiting next = order.removeFirst();
            if (waiting.containsKey(next.slot) && later.test(next.slot)) {
                postponed.add(next);
            } else {
                fillIfWaiting(next.slot, later);
            }
        }
    }

    boolean isAnyWaiting() {
        return !waiting.isEmpty();
    }

    boolean isWaiting(int slot) {
        return waiting.containsKey(slot);
    }

    /** Fills one deferred collection, after those that its keys refer to, except any that match {@code later}. */
    void fillIfWaiting(int slot, IntPredicate later) {
        Waiting next = waiting.get(slot);
        if (next != null) {
            fill(loadKeys(next), later);
        }
    }

    /** A collection whose keys were instantiated, and the reachable objects that are still to be visited. */
    private record PendingFill(Waiting waiting, List<Integer> toVisit) {}

    /**
     * Fills a collection after all deferred collections that its keys refer to. Avoids recursion, since sets of
     * neighbours can chain through a whole graph.
     */
    private void fill(PendingFill first, IntPredicate later) {
        Deque<PendingFill> stack = new ArrayDeque<>(List.of(first));
        for (PendingFill last = stack.peek(); last != null; last = stack.peek()) {
            if (last.toVisit.isEmpty()) {
                addContents(stack.pop().waiting);
                continue;
            }
            int slot = last.toVisit.remove(last.toVisit.size() - 1);
            if (!seen.get(slot)) {
                seen.set(slot);
                collectReferences(slot, last.toVisit);
                Waiting inner = waiting.get(slot);
                if (inner != null && !later.test(slot)) {
                    stack.push(loadKeys(inner));
                }
            }
        }
    }

    /** Takes a collection off the waiting list, and creates and loads its remaining keys without adding them. */
    private PendingFill loadKeys(Waiting next) {
        waiting.remove(next.slot);
        List<Integer> toVisit = new ArrayList<>();
        collectRemainingKeys(next, toVisit);
        for (int each : toVisit) {
            loader.object(stored.slots().number(each));
        }
        loader.drain();
        return new PendingFill(next, toVisit);
    }

    /** Adds the remaining contents of a collection, and loads the objects that this has created. */
    private void addContents(Waiting next) {
        filled.set(next.slot);
        boolean before = setFilling(true);
        if (!loader.tryToFill(next.slot, next.piece, next.at, next.count)) {
            lacking.set(next.slot);
        }
        filling = before;
        loader.drain();
    }

    /** Notes that a map or set has treated two keys as equal. */
    void collapsed(int slot) {
        lacking.set(slot);
    }

    /**
     * Refills the collections that were filled too early. Called when all objects are loaded.
     *
     * @param constructed the slots of the objects that their own constructors have created
     * @param broken receives the names of the maps and sets that still lack entries, or cannot find them
     */
    void refillDefective(BitSet constructed, Consumer<String> broken) {
        if (filled.isEmpty() && lacking.isEmpty()) {
            return;
        }
        filled.or(lacking);
        int[] all = filled.stream().toArray();
        int[] defective = clearCachedHashes(constructed) ? all : defective(all);
        // Refilling one collection can change the hashes of another's keys, so repeat while that makes progress.
        for (int pass = 0, before = Integer.MAX_VALUE;
                defective.length > 0 && defective.length < before && pass < MAX_PASSES;
                pass++) {
            // The first pass need not reduce the count: a second one follows if any collection is still defective.
            before = pass == 0 ? Integer.MAX_VALUE : defective.length;
            Arrays.stream(defective).forEach(each -> fillAgain(each, /* isLast= */ false));
            defective = defective(all);
        }
        for (int each : all) {
            // A queue's order cannot be tested, so refill it. A comparator that still throws is now reported.
            if (lacking.get(each) || stored.slots().objects[each] instanceof Queue) {
                fillAgain(each, /* isLast= */ true);
            }
        }
        if (loader.conversions != null) {
            Arrays.stream(defective).forEach(loader.conversions::lostElements);
        }
        Arrays.stream(defective)
                .forEach(each -> broken.accept(stored.typeOf(each).descriptor.name()));
        filled.clear();
        lacking.clear();
    }

    /**
     * Clears the hash codes that objects may have cached while they were incomplete. Returns whether there were any.
     */
    private boolean clearCachedHashes(BitSet constructed) {
        boolean any = false;
        for (int slot = 0; slot < stored.slots().count(); slot++) {
            Object made = stored.slots().objects[slot];
            if (made != null && Settling.concerns(made) && !constructed.get(slot) && loader.isNew(slot)) {
                any |= CachedHashCodes.clear(made);
            }
        }
        return any;
    }

    private int[] defective(int[] slots) {
        return Arrays.stream(slots)
                .filter(each -> lacking.get(each) || !findsItsKeys(each))
                .toArray();
    }

    /** Returns whether a map or set finds each key that it iterates over; true for any other object. */
    boolean findsItsKeys(int slot) {
        Object made = stored.slots().objects[slot];
        return !((made instanceof Map<?, ?> map ? map.keySet() : made) instanceof Set<?> keys)
                || keys.stream().allMatch(keys::contains);
    }

    /**
     * Empties a collection, and adds its contents again.
     *
     * @param isLast whether an exception from hashing or comparing propagates, instead of leaving entries missing
     */
    private void fillAgain(int slot, boolean isLast) {
        lacking.clear(slot);
        int at = loader.empty(slot);
        boolean before = setFilling(true);
        if (isLast) {
            loader.fill(slot, /* from= */ -1, at, /* count= */ 0);
        } else if (!loader.tryToFill(slot, /* from= */ -1, at, /* count= */ 0)) {
            lacking.set(slot);
        }
        filling = before;
        loader.drain();
        fillAll();
    }

    private void collectRemainingKeys(Waiting next, List<Integer> to) {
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
                            i >= 0 && pieces.get(i).kind() == DescriptorTable.CHANGES,
                            in,
                            number -> to.add(stored.slot(number)));
        }
    }

    /** Collects the slots of all objects that an object refers to. */
    private void collectReferences(int slot, List<Integer> to) {
        stored.scan().object(stored, slot, number -> to.add(stored.slot(number)));
    }
}
