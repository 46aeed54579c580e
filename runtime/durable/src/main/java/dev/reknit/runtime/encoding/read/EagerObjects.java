package dev.reknit.runtime.encoding.read;

import dev.reknit.runtime.encoding.stored.ByteInput;
import dev.reknit.runtime.encoding.stored.Descriptor;
import dev.reknit.runtime.encoding.stored.Form;
import dev.reknit.runtime.encoding.stored.StoredClass;
import dev.reknit.runtime.encoding.stored.StoredGraph;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds the <i>eager</i> objects of a stored graph, which use their parts during construction, and so cannot be
 * {@linkplain DeferredContents filled later}: a {@code Set.of} or {@code Map.of} whose keys are objects, and a record
 * whose constructor copies or checks its components. Objects are addressed by <i>slot</i>, their index in the stored
 * graph. Not thread-safe.
 *
 * <p>An object is <i>instantiated</i> from its final fields, and <i>filled</i> with its other fields and contents
 * later. {@link LoadOrder} asks which of these two steps would create an eager object, in order to postpone them.
 */
final class EagerObjects {
    /** The stored names of the collections that hash their keys when they are created. */
    private static final Set<String> HASHING = Set.of(
            "java.util.Set.of",
            "java.util.Map.of",
            "java.util.Collections.unmodifiableSet",
            "java.util.Collections.unmodifiableMap");

    private final StoredGraph stored;

    /** The record classes that are known so far to be eager. */
    private final Set<StoredClass> records = new HashSet<>();

    private final BitSet eagerSlots = new BitSet();

    /** The slots for which {@link #needingEager} has been computed. */
    private final BitSet examined = new BitSet();

    /** The slots whose objects are eager, or cannot be instantiated without an eager object. */
    private final BitSet needingEager = new BitSet();

    /** Whether {@link #eagerSlots} is up to date. */
    private boolean searched;

    EagerObjects(StoredGraph stored) {
        this.stored = stored;
    }

    /** Discards the results, because the graph has changed. */
    void clear() {
        if (searched) {
            searched = false;
            eagerSlots.clear();
            examined.clear();
            needingEager.clear();
        }
    }

    /** Notes that the instances of a record class are eager. */
    void add(StoredClass record) {
        records.add(record);
        clear();
    }

    /** Returns whether the graph has an eager object. The first call searches for all of them. */
    boolean isAny() {
        if (!searched) {
            searched = true;
            findEagerSlots();
        }
        return !eagerSlots.isEmpty();
    }

    private void findEagerSlots() {
        Set<StoredClass> types = new HashSet<>(records);
        for (StoredClass each : stored.classes()) {
            boolean hashesKeys = each.fields().isEmpty() && HASHING.contains(each.descriptor.name());
            if (Form.isEager(each.descriptor) || hashesKeys) {
                types.add(each);
            }
        }
        if (types.isEmpty()) {
            return;
        }
        for (int slot = 0; slot < stored.slots().count(); slot++) {
            boolean hasRecord = stored.slots().classes[slot] != 0;
            if (hasRecord && types.contains(stored.typeOf(slot)) && !parts(slot).isEmpty()) {
                eagerSlots.set(slot);
            }
        }
    }

    boolean has(int slot) {
        return isAny() && eagerSlots.get(slot);
    }

    /** Returns the slots of an eager object's keys or components. */
    List<Integer> parts(int slot) {
        List<Integer> parts = new ArrayList<>();
        Descriptor type = stored.typeOf(slot).descriptor;
        ByteInput in = stored.atFields(slot);
        stored.scan().fields(type, in, each -> parts.add(stored.slot(each)));
        stored.scan().keys(type, /* changes= */ false, in, each -> parts.add(stored.slot(each)));
        return parts;
    }

    /** Returns whether filling an object's fields and contents requires instantiating an eager object. */
    boolean isNeededBy(int slot) {
        return isAny() && refersTo(slot, this::needsEagerToCreate);
    }

    /** Returns whether filling an object requires one of the objects that are currently being instantiated. */
    boolean needsOneOf(int slot, BitSet underWay) {
        Set<Integer> seen = new HashSet<>();
        return refersTo(slot, target -> needsEagerToCreate(target) && needsOneToCreate(target, underWay, seen));
    }

    /** Searches the missing objects that instantiating one requires, except those already {@code seen}. */
    private boolean needsOneToCreate(int slot, BitSet underWay, Set<Integer> seen) {
        boolean[] found = {false};
        IntPredicate isPending = each -> stored.slots().objects[each] == null && !found[0] && !seen.contains(each);
        FinalFields.deepestFirst(stored, slot, isPending, each -> found[0] |= seen.add(each) && underWay.get(each));
        return found[0];
    }

    private boolean refersTo(int slot, IntPredicate which) {
        boolean[] found = {false};
        stored.scan().object(stored, slot, each -> found[0] = found[0] || which.test(stored.slot(each)));
        return found[0];
    }

    /** Returns whether an object is not yet instantiated, and instantiating it requires an eager object. */
    boolean needsEagerToCreate(int slot) {
        if (stored.slots().objects[slot] != null || !isAny()) {
            return false;
        }
        if (!examined.get(slot)) {
            FinalFields.deepestFirst(
                    stored, slot, each -> !examined.get(each) && stored.slots().objects[each] == null, this::examine);
        }
        return needingEager.get(slot);
    }

    /** Computes {@link #needingEager} for a slot, after the slots that its final fields refer to. */
    private void examine(int slot) {
        examined.set(slot);
        if (eagerSlots.get(slot)) {
            needingEager.set(slot);
        }
        stored.scan().made(stored.typeOf(slot), stored.input(slot), each -> {
            if (needingEager.get(stored.slot(each))) {
                needingEager.set(slot);
            }
        });
    }

    /**
     * Enumerates the names of the created sets and maps that cannot find all their keys, because an incomplete key was
     * hashed.
     */
    void forEachBroken(BitSet constructed, Consumer<String> to) {
        @Nullable Object[] objects = stored.slots().objects;
        for (int slot = eagerSlots.nextSetBit(0); slot >= 0; slot = eagerSlots.nextSetBit(slot + 1)) {
            if (constructed.get(slot) || Form.of(stored.typeOf(slot).descriptor) != null) {
                continue;
            }
            Object made = objects[slot];
            Object heldKeys = made instanceof Map<?, ?> map ? map.keySet() : made;
            if (heldKeys instanceof Collection<?> actual && !(made instanceof Record)) {
                List<Integer> keys = parts(slot);
                if (actual.size() < keys.size() || !keys.stream().allMatch(each -> actual.contains(objects[each]))) {
                    to.accept(stored.typeOf(slot).descriptor.name());
                }
            }
        }
    }
}
