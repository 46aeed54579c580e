package dev.reknit.runtime.encoding.read;

import dev.reknit.runtime.encoding.StateReadException;
import dev.reknit.runtime.encoding.serializer.Serializer;
import dev.reknit.runtime.encoding.stored.ByteInput;
import dev.reknit.runtime.encoding.stored.Descriptor;
import dev.reknit.runtime.encoding.stored.DescriptorTable;
import dev.reknit.runtime.encoding.stored.Slots;
import dev.reknit.runtime.encoding.stored.StoredClass;
import dev.reknit.runtime.encoding.stored.StoredGraph;
import dev.reknit.runtime.encoding.stored.StoredGraph.Chunk;
import dev.reknit.runtime.encoding.types.AfterRecoveryStep;
import dev.reknit.runtime.encoding.types.FormSerializer;
import dev.reknit.runtime.encoding.types.Serializers;
import dev.reknit.runtime.encoding.types.StateReader;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.IntPredicate;

/**
 * Adds the <i>contents</i> of stored objects, their elements or entries, and defers that where keys may be incomplete.
 * This concerns the collections that call {@code hashCode} or a comparator: maps and sets whose keys are objects, all
 * collections with a comparator, and changes with such keys. Objects are addressed by their <i>slot</i>, their index in
 * the stored graph.
 *
 * <ol>
 *   <li>The loader calls {@link #fillFrom} for each object with contents. If the serializer stops before a key, the
 *       collection is {@link Waiting}.
 *   <li>After everything else is loaded, {@link #resumeAll} resumes the waiting collections, starting with those that
 *       another collection's keys refer to. An eager object, such as a {@code Set.of}, needs complete keys earlier, so
 *       {@link LoadOrder} resumes some ahead of time, by {@link #resumeAllBut} and {@link #resumeIfWaiting}.
 *   <li>If collections refer to each other, some key is inevitably hashed before it is complete. So at the end, {@link
 *       #refillDefective} refills the <i>defective</i> collections: those that lack entries, or cannot find their keys.
 * </ol>
 *
 * <p>The contents of an object begin in its own record, and may continue in further <i>chunks</i>. A chunk has either
 * more elements, or changes by key.
 */
final class DeferredContents {
    private static final int MAX_PASSES = 10;

    /** The index that stands for an object's own record, which precedes its further chunks. */
    static final int OWN_RECORD = -1;

    private final ObjectLoader loader;
    private final StoredGraph stored;
    // ---- step 1 adds the waiting collections, and step 2 removes them

    /** The deferred collections whose filling has not resumed, by slot. */
    private final Map<Integer, Waiting> waiting = new HashMap<>();
    /** The collections in the order of their deferral. One that has left {@link #waiting} meanwhile is skipped. */
    private final Deque<Waiting> waitingInOrder = new ArrayDeque<>();
    /**
     * The collections that {@link #resumeAllBut} has taken from {@link #waitingInOrder}, and left for {@link
     * #resumeAll}.
     */
    private final Deque<Waiting> postponed = new ArrayDeque<>();
    /**
     * The slots that {@link #fillDependenciesFirst} has visited in its search for the collections that keys refer to.
     */
    private final BitSet visited = new BitSet();

    // ---- the collections that step 3 examines; it then clears both sets

    /** The collections that step 2 has filled. */
    private final BitSet filledLate = new BitSet();

    /** The collections that lack entries, because keys were treated as equal, or hashing or comparing them threw. */
    private final BitSet lacking = new BitSet();

    /** Set while steps 2 and 3 fill a collection. Serializers then add their keys instead of deferring again. */
    private boolean filling;

    DeferredContents(ObjectLoader loader, StoredGraph stored) {
        this.loader = loader;
        this.stored = stored;
    }

    /** A collection whose filling has stopped, with the arguments for {@link #fillFrom} that resume it. */
    private record Waiting(int slot, int piece, int at, int count) {}

    /** A collection whose keys were instantiated, and the reachable objects that are still to be visited. */
    private record PendingFill(Waiting waiting, List<Integer> toVisit) {}

    void clear() {
        waiting.clear();
        waitingInOrder.clear();
        postponed.clear();
        visited.clear();
        filledLate.clear();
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

    boolean isAnyWaiting() {
        return !waiting.isEmpty();
    }

    boolean isWaiting(int slot) {
        return waiting.containsKey(slot);
    }

    // ---- step 1: adding contents

    /**
     * Adds contents until they end, or the serializer has to wait for a key.
     *
     * @param firstPiece the index of the chunk to begin with, or {@link #OWN_RECORD}
     * @param at the offset in that chunk
     * @param count the number of elements that were already added
     */
    void fillFrom(int slot, int firstPiece, int at, int count) {
        Slots slots = stored.slots();
        StateReader reader = loader.reader;
        Object made = Objects.requireNonNull(slots.objects[slot]);
        Serializer serializer = loader.serializerFor(slot, made);
        List<Chunk> chunks = stored.chunks(slot);
        int added = count;
        ListOfKeys keys = null;
        // The contents of a removed field's collection may have unknown classes.
        loader.setLenient(loader.isLenient(slot));
        StateReader.Place place = reader.leave(); // The reader returns to this position after each chunk.
        for (int i = firstPiece; i < chunks.size(); i++) {
            Chunk chunk = i == OWN_RECORD
                    ? new Chunk(DescriptorTable.MORE, slots.parts[slot], at, slots.ends[slot])
                    : chunks.get(i);
            reader.enter(
                    stored.part(chunk.part()), i == firstPiece ? at : chunk.from(), chunk.to(), /* slotOfObject= */ -1);
            reader.begin(StoredClass.NONE); // Contents have no fields.
            if (chunk.kind() == DescriptorTable.MORE) {
                added = addElements(slot, made, serializer, added);
            } else if (!reader.mustWaitForChanges(stored.typeOf(slot).descriptor)) {
                // A final field that held a set may hold a list now. Its changes by key go through a temporary set.
                if (keys == null && made instanceof List<?> list) {
                    keys = new ListOfKeys(list);
                }
                serializer.change(keys == null ? made : keys.set, reader);
            }
            int reached = reader.at;
            boolean waits = reader.takeWaiting(); // True if the reading has stopped before an incomplete key.
            reader.goBack(place);
            if (waits) {
                defer(new Waiting(slot, i, reached, added));
                break;
            }
        }
        loader.setLenient(false);
        if (keys != null) {
            keys.copyToList();
        }
        if (loader.conversions != null) {
            loader.conversions.filled(slot); // A list that was converted from this set copies the new contents.
        }
    }

    /** Adds the elements or entries of one chunk to the {@code count} earlier ones, and returns the new total. */
    private int addElements(int slot, Object made, Serializer serializer, int count) {
        // A library's serialized form is read at once, into an object that may still be blank, so it is not counted.
        int keysBefore = serializer instanceof FormSerializer ? -1 : keyCount(serializer.withoutOverrides(made));
        int total = serializer.fill(made, loader.reader, count);
        if (keysBefore >= 0 && keyCount(serializer.withoutOverrides(made)) - keysBefore < total - count) {
            markLacking(slot); // Keys were equal, perhaps only because they are still incomplete.
        }
        return total;
    }

    /** Returns the size of a map or set; -1 for any other object. */
    private static int keyCount(Object made) {
        if (made instanceof Map<?, ?> map) {
            return map.size();
        }
        return made instanceof Set<?> set ? set.size() : -1;
    }

    private void defer(Waiting collection) {
        waiting.put(collection.slot, collection);
        waitingInOrder.add(collection);
    }

    /** Has step 3 refill a map or set, because it has treated two keys as equal or does not find a key. */
    void markLacking(int slot) {
        lacking.set(slot);
    }

    // ---- step 2: resuming the waiting collections

    /** Fills all deferred collections. */
    void resumeAll() {
        while (!waitingInOrder.isEmpty() || !postponed.isEmpty()) {
            resumeIfWaiting((waitingInOrder.isEmpty() ? postponed : waitingInOrder).removeFirst().slot, _ -> false);
        }
    }

    /** Fills the deferred collections, except those that match {@code later}, which are left for {@link #resumeAll}. */
    void resumeAllBut(IntPredicate later) {
        while (!waitingInOrder.isEmpty()) {
            Waiting next = waitingInOrder.removeFirst();
            if (waiting.containsKey(next.slot) && later.test(next.slot)) {
                postponed.add(next);
            } else {
                resumeIfWaiting(next.slot, later);
            }
        }
    }

    /** Fills one deferred collection, after those that its keys refer to, except any that match {@code later}. */
    void resumeIfWaiting(int slot, IntPredicate later) {
        Waiting next = waiting.get(slot);
        if (next != null) {
            fillDependenciesFirst(loadKeys(next), later);
        }
    }

    /**
     * Fills a collection after all deferred collections that its keys refer to. Avoids recursion, since sets of
     * neighbours can chain through a whole graph.
     */
    private void fillDependenciesFirst(PendingFill first, IntPredicate later) {
        Deque<PendingFill> stack = new ArrayDeque<>(List.of(first));
        for (PendingFill last = stack.peek(); last != null; last = stack.peek()) {
            if (last.toVisit.isEmpty()) {
                addRemainingContents(stack.pop().waiting);
                continue;
            }
            int slot = last.toVisit.removeLast();
            if (!visited.get(slot)) {
                visited.set(slot);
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

    /** Collects the slots of the keys that a waiting collection has yet to receive. */
    private void collectRemainingKeys(Waiting next, List<Integer> to) {
        Descriptor type = stored.typeOf(next.slot).descriptor;
        List<Chunk> chunks = stored.chunks(next.slot);
        for (int i = next.piece; i < chunks.size(); i++) {
            ByteInput in = i == OWN_RECORD ? stored.input(next.slot) : stored.input(chunks.get(i));
            if (i == next.piece) {
                in.at = next.at;
            }
            boolean areChanges = i != OWN_RECORD && chunks.get(i).kind() == DescriptorTable.CHANGES;
            stored.valueSkipper().keys(type, areChanges, in, number -> to.add(stored.slot(number)));
        }
    }

    /** Collects the slots of all objects that an object refers to. */
    private void collectReferences(int slot, List<Integer> to) {
        stored.valueSkipper().object(stored, slot, number -> to.add(stored.slot(number)));
    }

    /** Adds the remaining contents of a collection, and loads the objects that this has created. */
    private void addRemainingContents(Waiting next) {
        filledLate.set(next.slot);
        boolean before = setFilling(true);
        if (!tryToFillFrom(next.slot, next.piece, next.at, next.count)) {
            lacking.set(next.slot);
        }
        filling = before;
        loader.drain();
    }

    /**
     * Like {@link #fillFrom}, but returns false if a {@code hashCode} or comparator throws: it may need later objects.
     */
    private boolean tryToFillFrom(int slot, int firstPiece, int at, int count) {
        StateReader.Place place = loader.reader.leave();
        int depth = loader.depth();
        try {
            fillFrom(slot, firstPiece, at, count);
            return true;
        } catch (RuntimeException thrown) {
            // Another depth means that the creation of an object has failed, which cannot be attempted again.
            if (thrown instanceof StateReadException || loader.depth() != depth) {
                throw thrown;
            }
            loader.reader.goBack(place);
            loader.setLenient(false);
            return false;
        }
    }

    // ---- step 3: refilling the defective collections

    /**
     * Refills the collections that were filled too early. Called when all objects are loaded.
     *
     * @param constructed the slots of the objects that their own constructors have created
     * @param stillDefective receives the names of the maps and sets that still lack entries, or cannot find them
     */
    void refillDefective(BitSet constructed, Consumer<String> stillDefective) {
        if (filledLate.isEmpty() && lacking.isEmpty()) {
            return;
        }
        filledLate.or(lacking);
        int[] all = filledLate.stream().toArray();
        // Any table may have used a cached hash code that is now cleared.
        boolean hadCachedHashes = clearCachedHashes(constructed);
        int[] suspects = hadCachedHashes ? all : defectiveAmong(all);
        int[] defective = refillWhileImproving(suspects, all);
        for (int each : all) {
            // A queue's order cannot be tested, so refill it. A comparator that still throws is now reported.
            if (lacking.get(each) || stored.slots().objects[each] instanceof Queue) {
                refill(each, /* isLast= */ true);
            }
        }
        if (loader.conversions != null) {
            Arrays.stream(defective).forEach(loader.conversions::lostElements);
        }
        Arrays.stream(defective)
                .forEach(each ->
                        stillDefective.accept(stored.typeOf(each).descriptor.name()));
        filledLate.clear();
        lacking.clear();
    }

    /**
     * Refills some collections, and returns those among {@code all} that remain defective. Refilling one collection can
     * change the hashes of another's keys, so this repeats while it makes progress.
     */
    private int[] refillWhileImproving(int[] suspects, int[] all) {
        int[] defective = suspects;
        for (int pass = 0; pass < MAX_PASSES && defective.length > 0; pass++) {
            int before = defective.length;
            Arrays.stream(defective).forEach(each -> refill(each, /* isLast= */ false));
            defective = defectiveAmong(all);
            // The first pass need not reduce the count: a second one follows if any collection is still defective.
            if (pass > 0 && defective.length >= before) {
                break;
            }
        }
        return defective;
    }

    /**
     * Clears the hash codes that objects may have cached while they were incomplete, and returns whether there were
     * any. This concerns the objects that this load has created field by field, except those of the supported
     * libraries.
     */
    private boolean clearCachedHashes(BitSet constructed) {
        boolean any = false;
        for (int slot = 0; slot < stored.slots().count(); slot++) {
            Object made = stored.slots().objects[slot];
            if (made != null && AfterRecoveryStep.concerns(made) && !constructed.get(slot) && loader.isNew(slot)) {
                any |= CachedHashCodes.clear(made);
            }
        }
        return any;
    }

    private int[] defectiveAmong(int[] slots) {
        return Arrays.stream(slots)
                .filter(each -> lacking.get(each) || !findsItsKeys(each))
                .toArray();
    }

    /** Returns whether a map or set finds each key that it iterates over; true for any other object. */
    boolean findsItsKeys(int slot) {
        Object made = Serializers.withoutOverrides(Objects.requireNonNull(stored.slots().objects[slot]));
        Object keys = made instanceof Map<?, ?> map ? map.keySet() : made;
        return !(keys instanceof Set<?> set) || set.stream().allMatch(set::contains);
    }

    /**
     * Empties a collection, and adds its contents again.
     *
     * @param isLast whether an exception from hashing or comparing propagates, instead of leaving entries missing
     */
    private void refill(int slot, boolean isLast) {
        lacking.clear(slot);
        int at = clearContents(slot);
        boolean before = setFilling(true);
        if (isLast) {
            fillFrom(slot, OWN_RECORD, at, /* count= */ 0);
        } else if (!tryToFillFrom(slot, OWN_RECORD, at, /* count= */ 0)) {
            lacking.set(slot);
        }
        filling = before;
        loader.drain();
        resumeAll();
    }

    /** Clears an object, and returns the offset at which its stored contents begin. */
    private int clearContents(int slot) {
        Object made = Objects.requireNonNull(stored.slots().objects[slot]);
        loader.serializerFor(slot, made).clear(made);
        ByteInput in = stored.atFields(slot);
        stored.valueSkipper().fields(stored.typeOf(slot).descriptor, in, /* numbers= */ null);
        return in.at;
    }
}
