package dev.reknit.runtime.encoding.read;

import dev.reknit.Checkpointed;
import dev.reknit.runtime.encoding.StateReadException;
import dev.reknit.runtime.encoding.StateReader;
import dev.reknit.runtime.encoding.jdk.BuiltIn;
import dev.reknit.runtime.encoding.jdk.ImmutableCollectionSerializers;
import dev.reknit.runtime.encoding.jdk.LegacySerializer;
import dev.reknit.runtime.encoding.serializer.Serializer;
import dev.reknit.runtime.encoding.stored.Descriptor;
import dev.reknit.runtime.encoding.stored.Form;
import dev.reknit.runtime.encoding.stored.Kind;
import dev.reknit.runtime.encoding.stored.Slots;
import dev.reknit.runtime.encoding.stored.StoredClass;
import dev.reknit.runtime.encoding.stored.StoredGraph;
import dev.reknit.runtime.encoding.types.FieldsSerializer;
import dev.reknit.runtime.encoding.types.LibraryTypes;
import dev.reknit.runtime.encoding.types.ResolvedClass;
import dev.reknit.runtime.encoding.types.SaveableSerializer;
import dev.reknit.runtime.state.Verification;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Restores saved state into objects that already exist: a durable object, and the objects that its constructor has put
 * into final fields. Not thread-safe.
 */
final class ConstructedObjects {
    /** The final fields, as {@code Class.field}, whose constructed value differs from the saved one. */
    private final List<String> differing = new ArrayList<>(0);

    /** The classes of the saved objects whose mutable contents are lost, because a final field keeps another one. */
    private final List<String> skipped = new ArrayList<>(0);

    /** Actions to run once all final fields have been paired with saved objects. */
    private final List<Runnable> afterFinals = new ArrayList<>(0);

    private final ObjectLoader graph;
    private final StoredGraph stored;
    private final Slots slots;
    private final StateReader reader;
    private final FixedParts fixed;
    private final AssignedFinals assigned;

    /** Null unless all final fields get their saved values. */
    private @Nullable RecoveredFinals recovered;

    /** The durable object; null if none is filled. */
    private @Nullable Object root;

    /** The static fields whose objects are filled, each with a test for whether its object has changed since. */
    private final Map<Field, BooleanSupplier> statics = new LinkedHashMap<>(0);

    ConstructedObjects(ObjectLoader graph) {
        this.graph = graph;
        stored = graph.stored();
        slots = stored.slots();
        reader = graph.reader;
        fixed = new FixedParts(graph, null);
        assigned = new AssignedFinals(graph, afterFinals);
    }

    /** Selects the rule for final fields that the class of a durable object declares. */
    void begin(Object root) {
        this.root = root;
        Checkpointed declared = root.getClass().getAnnotation(Checkpointed.class);
        boolean all = declared != null && declared.recoverFinals();
        recovered = all ? new RecoveredFinals(graph, fixed, afterFinals) : null;
    }

    /** Binds a number to the object in a final field, and restores the saved state into that object. */
    void refill(long number, @Nullable Object there) {
        int slot = stored.slot(number);
        StoredClass type = stored.typeOf(slot);
        if (there == null) {
            throw new StateReadException("A final field is null, and the saved state has a " + type.descriptor.name()
                    + " for it. Let the constructor set it" + FinalFields.OR_RECOVER);
        }
        if (graph.bindsOwner(slot, there)) {
            return;
        }
        Serializer serializer = graph.formNow(slot, there);
        if (slots.objects[slot] == there) {
            return;
        }
        FinalFields.checkStillWoven(serializer, type.descriptor);
        watchIfStatic(number, there);
        if (Form.of(serializer.descriptor()) == Form.IMMUTABLE && type.descriptor.isFixed()) {
            if (fixed.leadsToChange(number)) {
                fixed.refill(slot, there);
            }
            return;
        }
        if (!serializer.fillsLater()) {
            refillFixed(slot, there, serializer);
            return;
        }
        Serializer saved = graph.serializer(type);
        if (saved instanceof LegacySerializer) {
            return; // The earlier version stored this type as immutable, so there is nothing to restore.
        }
        FinalFields.check(
                there,
                slots.objects[slot],
                type.descriptor,
                saved instanceof SaveableSerializer ? saved : null,
                serializer);
        if (!FinalFields.isSameKind(graph, slot, there, serializer)) {
            graph.outdated(); // Later changes must not build on the record of another kind of collection.
        }
        graph.bindGiven(slot, there);
        if (graph.reuse != null && graph.reuse.takeConstructed(slot, there)) {
            assignFinals(slot, there, serializer);
            return;
        }
        serializer.clear(there);
        StateReader.Place place = graph.enter(slot, slot);
        reader.begin(type);
        assignFinals(slot, there, serializer);
        serializer.refill(there, reader);
        graph.loadLater(slot, place);
        if (serializer instanceof BuiltIn && type.descriptor.isFixed()) {
            fixed.refill(slot, there);
        }
    }

    /** Copies an object that a static field holds before it is filled. */
    private void watchIfStatic(long number, Object there) {
        Field field = root == null || there == root || SaveableSerializer.isOwner(there)
                ? null
                : StaticFields.holding(there, root);
        if (field != null && !statics.containsKey(field) && fixed.leadsToChange(number)) {
            statics.put(field, Verification.watch(there));
        }
    }

    private void assignFinals(int slot, Object there, Serializer serializer) {
        StoredClass type = stored.typeOf(slot);
        RecoveredFinals all = recovered;
        if (all != null) {
            all.filled(there);
            if (serializer instanceof SaveableSerializer || serializer instanceof FieldsSerializer) {
                FinalFields.forEach(
                        serializer, type, reader, graph, (field, saved, in) -> all.assign(field, there, saved, in));
            }
        } else if (serializer instanceof SaveableSerializer
                || (serializer instanceof FieldsSerializer && !LibraryTypes.isKnown(serializer.type()))) {
            FinalFields.forEach(
                    serializer,
                    type,
                    reader,
                    graph,
                    (field, saved, in) -> assigned.assign(field, there, slot, saved, in));
            differing.addAll(FinalFields.differing(there, type, reader, graph));
        }
    }

    /** Keeps an immutable object as the constructor created it, but restores the mutable objects that it holds. */
    private void refillFixed(int slot, Object there, Serializer today) {
        StoredClass type = stored.typeOf(slot);
        String name = type.descriptor.name();
        boolean isOther = !name.equals(today.descriptor().name());
        if (name.equals(Descriptor.AS_LIST)) {
            if (!isOther && slots.objects[slot] == null) {
                slots.objects[slot] = there;
                if (recovered != null) {
                    recovered.filled(there);
                }
                afterFinals.add(() -> replaceElements(slot, there));
            } else if (isOther) {
                skip(name);
            }
        } else if (there instanceof Record && type.descriptor.kind() == Kind.OBJECT && !type.descriptor.isFixed()) {
            throw new StateReadException("A final field leads to a record, and the saved state has a mutable " + name
                    + " for it. Make the field not final" + FinalFields.OR_RECOVER);
        } else if (type.descriptor.isFixed() && fixed.leadsToChange(slots.number(slot))) {
            boolean isAlike = today instanceof ImmutableCollectionSerializers
                    ? today.descriptor().contents() == type.descriptor.contents()
                    : today == ResolvedClass.of(type).serializer(graph.types());
            if (isAlike) {
                fixed.refill(slot, there);
            } else {
                skip(name);
            }
        } else if (!type.descriptor.isFixed() && isOther) {
            skip(name);
        }
    }

    private void skip(String savedClass) {
        skipped.add(savedClass);
        graph.outdated(); // The constructed object is in no checkpoint, so later changes cannot build on one.
    }

    @SuppressWarnings("unchecked") // The elements were saved from the list in this field.
    private void replaceElements(int slot, Object there) {
        List<Object> list = (List<Object>) there;
        StateReader.Place place = graph.enter(slot, -1);
        reader.begin(StoredClass.NONE);
        List<Object> saved = ImmutableCollectionSerializers.takeAll(reader);
        reader.goBack(place);
        if (saved.size() == list.size()) {
            Collections.copy(list, saved);
        } else {
            differing.add("a list of Arrays.asList");
            graph.outdated(); // The current elements are not in any checkpoint.
        }
    }

    boolean isReplaced(int slot, @Nullable Object there) {
        return recovered != null ? recovered.isReplaced(slot, there) : assigned.isReplaced(slot);
    }

    /** Returns the final fields, as {@code Class.field}, whose constructed value differs from the saved one. */
    List<String> differing() {
        List<String> ofObjects = assigned.differing();
        return ofObjects.isEmpty()
                ? differing
                : Stream.concat(differing.stream(), ofObjects.stream()).toList();
    }

    List<String> skipped() {
        return skipped;
    }

    /** Returns the static fields, as {@code Class.field}, that hold an object which filling has changed. */
    List<String> overwrittenStatics() {
        List<String> names = new ArrayList<>(0);
        for (Map.Entry<Field, BooleanSupplier> each : statics.entrySet()) {
            if (each.getValue().getAsBoolean()) {
                names.add(each.getKey().getDeclaringClass().getName()
                        + '.'
                        + each.getKey().getName());
            }
        }
        return names;
    }

    /** Returns the final fields, as {@code Class.field}, whose constructed mutable object has been discarded. */
    List<String> replaced() {
        return recovered == null ? List.of() : recovered.discarded();
    }

    /** Runs the actions that had to wait until all saved collections had their contents. */
    void complete() {
        if (recovered != null) {
            recovered.complete();
        }
    }

    /** Runs the actions that had to wait until all final fields were paired with saved objects. */
    void finish() {
        if (recovered != null) {
            recovered.pairIndirectly();
        }
        while (!afterFinals.isEmpty()) {
            afterFinals.remove(afterFinals.size() - 1).run();
        }
    }
}
