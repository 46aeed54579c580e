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
 * {@linkplain DeferredContents filled later}. Objects are addressed by <i>slot</i>, their index in the stored graph.
 * Not thread-safe. There are three kinds, each eager only if it has parts with a slot of their own:
 *
 * <ul>
 *   <li>a {@code Set.of} or {@code Map.of}, which hashes its keys;
 *   <li>a Java record whose constructor copies or checks its components;
 *   <li>a library object that only deserialization can create ({@link Form#isEager}).
 * </ul>
 *
 * <p>An object is <i>created</i> from its final fields, and <i>filled</i> with its other fields and contents later. The
 * loader postpones a step for which an eager object {@link #isNeededToCreate} or {@link #isNeededToFill}. Before it
 * catches up on that step, {@link #fillingNeedsOneOf} tells whether the step would close a cycle.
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
    private final Set<StoredClass> eagerRecordClasses = new HashSet<>();

    private final BitSet eagerSlots = new BitSet();

    /** The slots for which {@link #needingEager} has been computed. */
    private final BitSet examined = new BitSet();

    /** The slots whose objects are eager, or cannot be created without an eager object. */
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
        eagerRecordClasses.add(record);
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
        Set<StoredClass> types = new HashSet<>(eagerRecordClasses);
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
            boolean isStored = stored.slots().classes[slot] != 0; // A slot may have only a number, or only changes.
            if (isStored && types.contains(stored.typeOf(slot)) && !parts(slot).isEmpty()) {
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
        stored.valueSkipper().fields(type, in, each -> parts.add(stored.slot(each)));
        stored.valueSkipper().keys(type, /* changes= */ false, in, each -> parts.add(stored.slot(each)));
        return parts;
    }

    /** Returns whether filling an object's fields and contents requires creating an eager object. */
    boolean isNeededToFill(int slot) {
        return isAny() && refersTo(slot, this::isNeededToCreate);
    }

    /** Returns whether filling an object requires one of the objects that are currently being created. */
    boolean fillingNeedsOneOf(int slot, BitSet underWay) {
        Set<Integer> seen = new HashSet<>();
        return refersTo(slot, target -> isNeededToCreate(target) && creatingNeedsOneOf(target, underWay, seen));
    }

    /** Returns whether creating an object requires one that is under way. Adds the searched slots to {@code seen}. */
    private boolean creatingNeedsOneOf(int slot, BitSet underWay, Set<Integer> seen) {
        boolean[] found = {false};
        IntPredicate isPending = each -> stored.slots().objects[each] == null && !found[0] && !seen.contains(each);
        // The search visits the missing objects without creating them, and ends at the first match.
        FinalFields.deepestFirst(stored, slot, isPending, each -> {
            if (seen.add(each) && underWay.get(each)) {
                found[0] = true;
            }
        });
        return found[0];
    }

    private boolean refersTo(int slot, IntPredicate which) {
        boolean[] found = {false};
        stored.valueSkipper().object(stored, slot, each -> found[0] = found[0] || which.test(stored.slot(each)));
        return found[0];
    }

    /** Returns whether an object is not yet created, and creating it requires an eager object. */
    boolean isNeededToCreate(int slot) {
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
        stored.valueSkipper().neededToCreate(stored.typeOf(slot), stored.input(slot), each -> {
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
            // This load has not hashed the keys of a constructed collection, and the parts of a form are not only keys.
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
