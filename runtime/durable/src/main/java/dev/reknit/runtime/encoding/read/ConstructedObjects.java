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
 *
 * <p>A final field keeps its object, so that object is <i>paired</i> with the saved one: it takes the saved object's
 * slot, and receives its data. A <i>fixed</i> object cannot change after its creation, so only the mutable objects
 * within it are paired.
 *
 * <p>Some final fields are assigned their saved value instead. One of two rules selects them: {@link RecoveredFinals}
 * if the class sets {@code recoverFinals}, and otherwise {@link AssignedFinals}. The loader calls these methods in
 * order:
 *
 * <ol>
 *   <li>{@link #begin} chooses the rule.
 *   <li>{@link #refill} pairs the root. For each final field, the root's serializer then asks {@link #skipsFilling},
 *       and if the answer is no, calls {@link #refill} again with the field's object.
 *   <li>{@link #finish} assigns the replaced fields. That creates saved objects, so it waits for the pairing: a
 *       reference to a slot that is not yet paired would create a second object for it.
 *   <li>{@link #complete} follows once the loader has filled the collections.
 * </ol>
 */
public final class ConstructedObjects {
    /** The final fields, as {@code Class.field}, whose constructed value differs from the saved one. */
    private final List<String> differing = new ArrayList<>(0);

    /** The classes of the saved objects whose mutable contents are lost, because a final field keeps another one. */
    private final List<String> skipped = new ArrayList<>(0);

    /**
     * The assignments that must wait for the pairing. Both rules add to it, and {@link #finish} runs the newest first.
     */
    private final List<Runnable> afterFinals = new ArrayList<>(0);

    private final ObjectLoader loader;
    private final StoredGraph stored;
    private final Slots slots;
    private final StateReader reader;
    /** Restores the mutable objects within fixed ones. */
    private final FixedParts fixedParts;

    private final AssignedFinals assignedFinals;

    /** Null unless all final fields get their saved values. */
    private @Nullable RecoveredFinals recoveredFinals;

    /** The durable object; null if none is filled. */
    private @Nullable Object root;

    /** The static fields whose objects are filled, each with a test for whether its object has changed since. */
    private final Map<Field, BooleanSupplier> statics = new LinkedHashMap<>(0);

    ConstructedObjects(ObjectLoader loader) {
        this.loader = loader;
        stored = loader.stored();
        slots = stored.slots();
        reader = loader.reader;
        fixedParts = new FixedParts(loader, /* pairing= */ null);
        assignedFinals = new AssignedFinals(loader, afterFinals);
    }

    // ---- the steps of a load

    /** Selects the rule for final fields that the class of a durable object declares. */
    void begin(Object root) {
        this.root = root;
        Checkpointed declared = root.getClass().getAnnotation(Checkpointed.class);
        boolean recoverAll = declared != null && declared.recoverFinals();
        recoveredFinals = recoverAll ? new RecoveredFinals(loader, fixedParts, afterFinals) : null;
    }

    /** Returns whether the object in a final field must not be filled from a slot, usually since it is replaced. */
    boolean skipsFilling(int slot, @Nullable Object existing) {
        return recoveredFinals != null ? recoveredFinals.skipsFilling(slot, existing) : assignedFinals.isReplaced(slot);
    }

    /** Binds a number to the object in a final field, and restores the saved state into that object. */
    void refill(long number, @Nullable Object existing) {
        int slot = stored.slot(number);
        StoredClass type = stored.typeOf(slot);
        if (existing == null) {
            throw new StateReadException("A final field is null, and the saved state has a " + type.descriptor.name()
                    + " for it. Let the constructor set it" + FinalFields.OR_RECOVER);
        }
        if (loader.bindIfDurable(slot, existing)) {
            return; // Another durable object recovers its own state.
        }
        Serializer serializer = loader.serializerFor(slot, existing);
        if (slots.objects[slot] == existing) {
            return; // The two are already paired.
        }
        FinalFields.checkStillWoven(serializer, type.descriptor);
        watchIfStatic(number, existing);
        if (Form.of(serializer.descriptor()) == Form.IMMUTABLE && type.descriptor.isFixed()) {
            // A library's immutable object stays as constructed, and only the mutable objects within it are filled.
            if (fixedParts.reachesMutable(number)) {
                fixedParts.refill(slot, existing);
            }
        } else if (serializer.fillsLater()) {
            refillInPlace(slot, existing, type, serializer);
        } else {
            // A record or List.of, for example, is complete when it is created.
            refillWithin(slot, existing, serializer);
        }
    }

    /** Pairs a constructed object that can be filled, and queues it to receive the saved data. */
    private void refillInPlace(int slot, Object existing, StoredClass type, Serializer serializer) {
        Serializer saved = loader.serializer(type);
        if (saved instanceof LegacySerializer) {
            return; // The earlier version stored this type as immutable, so there is nothing to restore.
        }
        pair(slot, existing, type, saved, serializer);
        // In a reload of a shared object, PartReuse refills a live collection later, and only if it has changed.
        boolean isLeftToReuse = loader.reuse != null && loader.reuse.takeConstructed(slot, existing);
        if (isLeftToReuse) {
            assignFinals(slot, existing, serializer);
            return;
        }
        serializer.clear(existing); // The loader adds the saved contents later.
        StateReader.Place place = loader.enterToConstruct(slot);
        reader.begin(type);
        assignFinals(slot, existing, serializer);
        // This pairs the objects in the final fields, except those that the rule has just chosen to replace.
        serializer.refill(existing, reader);
        loader.loadLater(slot, place);
        // A fixed JDK holder, such as an Optional, has nothing left to load, but may hold a mutable object.
        if (serializer instanceof BuiltIn && type.descriptor.isFixed()) {
            fixedParts.refill(slot, existing);
        }
    }

    /** Gives a slot to a constructed object, or throws if that object cannot take the saved data. */
    private void pair(int slot, Object existing, StoredClass type, Serializer saved, Serializer current) {
        Serializer savedWoven = saved instanceof SaveableSerializer ? saved : null;
        FinalFields.checkFillable(existing, slots.objects[slot], type.descriptor, savedWoven, current);
        if (FinalFields.isOtherCollection(loader, slot, existing, current)) {
            loader.noteDiffersFromStored(); // Later changes must not build on the record of another kind of collection.
        }
        loader.bindConstructed(slot, existing);
    }

    /** If a static field holds the object, takes a copy, so that {@link #overwrittenStatics} can detect a change. */
    private void watchIfStatic(long number, Object existing) {
        if (root == null || existing == root || SaveableSerializer.isOwner(existing)) {
            return;
        }
        Field field = StaticFields.holding(existing, root);
        if (field != null && !statics.containsKey(field) && fixedParts.reachesMutable(number)) {
            statics.put(field, Verification.watch(existing));
        }
    }

    /** Offers each saved final field to the chosen rule, which assigns it now, later or not at all. */
    private void assignFinals(int slot, Object existing, Serializer serializer) {
        StoredClass type = stored.typeOf(slot);
        RecoveredFinals recoverAll = recoveredFinals;
        if (recoverAll != null) {
            recoverAll.filled(existing);
            if (serializer instanceof SaveableSerializer || serializer instanceof FieldsSerializer) {
                FinalFields.forEach(
                        serializer,
                        type,
                        reader,
                        loader,
                        (field, saved, in) -> recoverAll.assign(field, existing, saved, in));
            }
        } else if (isApplicationClass(serializer)) {
            FinalFields.forEach(
                    serializer,
                    type,
                    reader,
                    loader,
                    (field, saved, in) -> assignedFinals.assign(field, existing, slot, saved, in));
            differing.addAll(FinalFields.differing(existing, type, reader, loader));
        }
    }

    /** Returns whether a class is saved field by field, woven or not, and is not of a supported library. */
    private static boolean isApplicationClass(Serializer serializer) {
        return serializer instanceof SaveableSerializer
                || (serializer instanceof FieldsSerializer && !LibraryTypes.isKnown(serializer.type()));
    }

    /** Runs the actions that had to wait until all final fields were paired with saved objects. */
    void finish() {
        if (recoveredFinals != null) {
            recoveredFinals.pairIndirectly();
        }
        while (!afterFinals.isEmpty()) {
            afterFinals.remove(afterFinals.size() - 1).run();
        }
    }

    /** Runs the actions that had to wait until all saved collections had their contents. */
    void complete() {
        if (recoveredFinals != null) {
            recoveredFinals.complete();
        }
    }

    // ---- constructed objects that cannot be filled

    /** Keeps an immutable object as the constructor created it, but restores the mutable objects that it holds. */
    private void refillWithin(int slot, Object existing, Serializer current) {
        StoredClass type = stored.typeOf(slot);
        String name = type.descriptor.name();
        boolean isOtherClass = !name.equals(current.descriptor().name());
        if (name.equals(Descriptor.AS_LIST)) {
            if (isOtherClass) {
                skip(name);
            } else if (slots.objects[slot] == null) {
                pairFixedSizeList(slot, existing);
            }
        } else if (!type.descriptor.isFixed()) {
            // The saved object is mutable, but the constructed one cannot take its data. That is reported only if the
            // class is another one, or has become a record.
            if (existing instanceof Record && type.descriptor.kind() == Kind.OBJECT) {
                throw new StateReadException("A final field leads to a record, and the saved state has a mutable "
                        + name + " for it. Make the field not final" + FinalFields.OR_RECOVER);
            }
            if (isOtherClass) {
                skip(name);
            }
        } else if (fixedParts.reachesMutable(slots.number(slot))) {
            if (isAlike(current, type)) {
                fixedParts.refill(slot, existing);
            } else {
                skip(name);
            }
        }
    }

    /** Immutable collections match if they have the same kind of contents; other objects need the same class. */
    private boolean isAlike(Serializer current, StoredClass saved) {
        return current instanceof ImmutableCollectionSerializers
                ? current.descriptor().contents() == saved.descriptor.contents()
                : current == ResolvedClass.of(saved).serializer(loader.types());
    }

    /** A list of {@code Arrays.asList} cannot be cleared and filled, but its elements can be overwritten later. */
    private void pairFixedSizeList(int slot, Object existing) {
        slots.objects[slot] = existing;
        if (recoveredFinals != null) {
            recoveredFinals.filled(existing);
        }
        afterFinals.add(() -> replaceElements(slot, existing));
    }

    @SuppressWarnings("unchecked") // The elements were saved from the list in this field.
    private void replaceElements(int slot, Object existing) {
        List<Object> list = (List<Object>) existing;
        StateReader.Place place = loader.enter(slot);
        reader.begin(StoredClass.NONE);
        List<Object> saved = ImmutableCollectionSerializers.takeAll(reader);
        reader.goBack(place);
        if (saved.size() == list.size()) {
            Collections.copy(list, saved);
        } else {
            differing.add("a list of Arrays.asList");
            loader.noteDiffersFromStored(); // The current elements are not in any checkpoint.
        }
    }

    private void skip(String savedClass) {
        skipped.add(savedClass);
        // The constructed object is in no checkpoint, so later changes cannot build on one.
        loader.noteDiffersFromStored();
    }

    // ---- findings

    /** Returns the final fields, as {@code Class.field}, whose constructed value differs from the saved one. */
    public List<String> differing() {
        List<String> ofObjects = assignedFinals.differing();
        return ofObjects.isEmpty()
                ? differing
                : Stream.concat(differing.stream(), ofObjects.stream()).toList();
    }

    public List<String> skipped() {
        return skipped;
    }

    /** Returns the static fields, as {@code Class.field}, that hold an object which filling has changed. */
    public List<String> overwrittenStatics() {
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
    public List<String> discarded() {
        return recoveredFinals == null ? List.of() : recoveredFinals.discarded();
    }
}
