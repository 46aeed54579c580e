package dev.reknit.runtime.encoding.read;

import dev.reknit.Checkpointed;
import dev.reknit.runtime.encoding.StateReadException;
import dev.reknit.runtime.encoding.jdk.BuiltIn;
import dev.reknit.runtime.encoding.jdk.ImmutableCollectionSerializers;
import dev.reknit.runtime.encoding.jdk.LegacySerializer;
import dev.reknit.runtime.encoding.serializer.Serializer;
import dev.reknit.runtime.encoding.stored.Descriptor;
import dev.reknit.runtime.encoding.stored.Form;
import dev.reknit.runtime.encoding.stored.Slots;
import dev.reknit.runtime.encoding.stored.StoredClass;
import dev.reknit.runtime.encoding.stored.StoredGraph;
import dev.reknit.runtime.encoding.types.FieldsSerializer;
import dev.reknit.runtime.encoding.types.ResolvedClass;
import dev.reknit.runtime.encoding.types.SaveableSerializer;
import dev.reknit.runtime.encoding.types.StateReader;
import dev.reknit.runtime.state.VerificationMode;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Restores saved state into objects that already exist: a durable object, and the objects that its constructor has put
 * into final fields. Not thread-safe.
 *
 * <p>A final field keeps its mutable object, which is <i>paired</i> with the saved one: it takes the saved object's
 * slot, and receives its data. A <i>fixed</i> object cannot change after its creation, so only the mutable objects
 * within it are paired.
 *
 * <p>{@link RecoveredFinals} assigns the saved values to all other final fields. The loader calls these methods in
 * order:
 *
 * <ol>
 *   <li>{@link #begin} receives the durable object.
 *   <li>{@link #refill} pairs the root. For each final field, the root's serializer then asks {@link #skipsFilling},
 *       and if the answer is no, calls {@link #refill} again with the field's object.
 *   <li>{@link #finish} assigns the replaced fields. That creates saved objects, so it waits for the pairing: a
 *       reference to a slot that is not yet paired would create a second object for it.
 *   <li>{@link #complete} follows once the loader has filled the collections.
 * </ol>
 */
public final class ConstructedObjects {
    /** The assignments that must wait for the pairing. {@link #finish} runs the newest first. */
    private final List<Runnable> afterFinals = new ArrayList<>(0);

    private final ObjectLoader loader;
    private final StoredGraph stored;
    private final Slots slots;
    private final StateReader reader;
    /** Restores the mutable objects within fixed ones. */
    private final FixedParts fixedParts;

    /** Null if no durable object is filled. */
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
    }

    // ---- the steps of a load

    /** Begins to fill a durable object. */
    void begin(Object root) {
        this.root = root;
        recoveredFinals = new RecoveredFinals(root, loader, fixedParts, afterFinals);
    }

    /** Returns whether the object in a final field must not be filled from a slot, usually since it is replaced. */
    boolean skipsFilling(int slot, @Nullable Object existing) {
        return recoveredFinals != null && recoveredFinals.skipsFilling(slot, existing);
    }

    /** Binds a number to the object in a final field, and restores the saved state into that object. */
    void refill(long number, @Nullable Object existing) {
        int slot = stored.slot(number);
        StoredClass type = stored.typeOf(slot);
        if (existing == null) {
            throw new StateReadException("A final field is null, and the saved state has a " + type.descriptor.name()
                    + " for it. Let the constructor set it.");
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
        // This pairs the objects in the final fields, except those that have just been chosen for replacement.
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
            statics.put(field, VerificationMode.watch(existing));
        }
    }

    /** Offers each saved final field for its assignment, which happens now or later. */
    private void assignFinals(int slot, Object existing, Serializer serializer) {
        RecoveredFinals finals = recoveredFinals;
        if (finals == null) {
            return;
        }
        finals.filled(existing);
        if (serializer instanceof SaveableSerializer || serializer instanceof FieldsSerializer) {
            FinalFields.forEach(
                    serializer,
                    stored.typeOf(slot),
                    reader,
                    loader,
                    (field, saved, in) -> finals.assign(field, existing, saved, in));
        }
    }

    /** Runs the actions that had to wait until all final fields were paired with saved objects. */
    void finish() {
        if (recoveredFinals != null) {
            recoveredFinals.pairIndirectly();
        }
        while (!afterFinals.isEmpty()) {
            afterFinals.removeLast().run();
        }
    }

    /**
     * Runs the actions that had to wait until all saved collections had their contents.
     *
     * @throws StateReadException if a constructed mutable object was discarded, and the class does not declare that
     */
    void complete() {
        if (recoveredFinals == null) {
            return;
        }
        recoveredFinals.complete();
        if (!discarded().isEmpty() && !areDeclaredData()) {
            throw new StateReadException("The constructor gives the final field " + names(discarded())
                    + " an object that cannot take the saved data, such as one of another class or length. Create one"
                    + " like the saved object, or set @Checkpointed(recoverFinals = true) to replace it.");
        }
    }

    /** Returns whether the durable class declares that its saved final fields are data, whatever they may look like. */
    public boolean areDeclaredData() {
        Checkpointed declared = root == null ? null : root.getClass().getAnnotation(Checkpointed.class);
        return declared != null && declared.recoverFinals();
    }

    // ---- constructed objects that cannot be filled

    /**
     * Keeps an object that is complete when it is created, and restores the mutable objects that it holds. That is a
     * list of {@code Arrays.asList}, or a parameter of a constructed collection, such as its comparator.
     */
    private void refillWithin(int slot, Object existing, Serializer current) {
        StoredClass type = stored.typeOf(slot);
        String name = type.descriptor.name();
        if (!fixedParts.reachesMutable(slots.number(slot))) {
            return;
        }
        if (!isAlike(current, type)) {
            loader.noteDiffersFromStored(); // The constructed object is in no checkpoint.
        } else if (name.equals(Descriptor.AS_LIST) && slots.objects[slot] == null) {
            pairFixedSizeList(slot, existing);
        } else if (type.descriptor.isFixed()) {
            fixedParts.refill(slot, existing);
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
        Collections.copy(list, saved);
    }

    // ---- findings

    /** Returns the static fields that hold an object which filling has changed. */
    public List<Field> overwrittenStatics() {
        List<Field> changed = new ArrayList<>(0);
        for (Map.Entry<Field, BooleanSupplier> each : statics.entrySet()) {
            if (each.getValue().getAsBoolean()) {
                changed.add(each.getKey());
            }
        }
        return changed;
    }

    /** Returns the final fields whose constructed mutable object has been discarded. */
    public Collection<Field> discarded() {
        return recoveredFinals == null ? List.of() : recoveredFinals.discarded();
    }

    /**
     * Returns the final fields that may be settings, since a constructor has given them another value than the saved
     * one.
     */
    public List<Field> changed() {
        return recoveredFinals == null ? List.of() : recoveredFinals.changed();
    }

    /** Lists fields as {@code Class.field}. */
    public static String names(Collection<Field> fields) {
        return fields.stream().map(FinalFields::name).distinct().collect(Collectors.joining(", "));
    }
}
