package dev.reknit.runtime.encoding.read;

import dev.reknit.Checkpointed;
import dev.reknit.Key;
import dev.reknit.runtime.encoding.StateReadException;
import dev.reknit.runtime.encoding.jdk.ImmutableCollectionSerializers;
import dev.reknit.runtime.encoding.serializer.RefusedSerializer;
import dev.reknit.runtime.encoding.serializer.Serializer;
import dev.reknit.runtime.encoding.stored.Contents;
import dev.reknit.runtime.encoding.stored.Descriptor;
import dev.reknit.runtime.encoding.stored.Form;
import dev.reknit.runtime.encoding.stored.Kind;
import dev.reknit.runtime.encoding.stored.Shape;
import dev.reknit.runtime.encoding.stored.StoredClass;
import dev.reknit.runtime.encoding.stored.StoredGraph;
import dev.reknit.runtime.encoding.stored.Tag;
import dev.reknit.runtime.encoding.types.ConstantSerializer;
import dev.reknit.runtime.encoding.types.Conversion;
import dev.reknit.runtime.encoding.types.FieldsSerializer;
import dev.reknit.runtime.encoding.types.Instances;
import dev.reknit.runtime.encoding.types.OmittedFields;
import dev.reknit.runtime.encoding.types.Saveable;
import dev.reknit.runtime.encoding.types.SaveableLock;
import dev.reknit.runtime.encoding.types.SaveableSerializer;
import dev.reknit.runtime.encoding.types.Serializers;
import dev.reknit.runtime.encoding.types.StateOwner;
import dev.reknit.runtime.encoding.types.StateReader;
import dev.reknit.runtime.encoding.types.UnsavedFields;
import dev.reknit.runtime.state.InstanceLock;
import dev.reknit.runtime.state.VerificationMode;
import dev.reknit.runtime.state.fields.DeclaredField;
import dev.reknit.runtime.state.fields.FieldRole;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.net.URL;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Gives each final field of a constructed object its saved value. Not thread-safe.
 *
 * <p>A mutable object that the constructor has created is filled in place whenever it can take the saved contents,
 * because the constructor may have bound a listener or a view to it. The code therefore decides the class, capacity and
 * order of a collection. Every other value is replaced, except for {@link UnchangedObjects}. Immutable objects are never
 * overwritten, since the application may share them.
 *
 * <p>The <i>constructed</i> object of a field is the one that the constructor has put there. To <i>fill</i> it is to
 * load the saved data into it, and to <i>pair</i> is to find the saved object that it stands for. A <i>fixed</i> object
 * cannot change after its creation, but may hold mutable ones.
 *
 * <p>{@link ConstructedObjects} drives these steps:
 *
 * <ol>
 *   <li>{@link #assign} sees each final field. It sets a plain value at once, and queues an {@link Assignment} for a
 *       reference to an object.
 *   <li>If {@link #skipsFilling} returns false, the constructed object takes the slot of the saved one, and is reported
 *       to {@link #filled(Object)}. Its assignment will then find the right object in the field, and do nothing.
 *   <li>{@link #pairIndirectly} looks into the other constructed objects. For example, a record is replaced, but the
 *       list in it is filled, and becomes a component of the new record.
 *   <li>The assignments run from {@link #afterFinals}. They create the saved objects that have no constructed
 *       counterpart, which is known only now.
 *   <li>{@link #complete} runs once the saved collections have their contents.
 * </ol>
 */
final class RecoveredFinals {
    /** The fields of a durable class that its constructors may compute from a clock, a random source or a counter. */
    private static final ClassValue<Set<String>> GENERATED = new ClassValue<>() {
        @Override
        protected Set<String> computeValue(Class<?> type) {
            Set<String> names = new HashSet<>();
            FieldsSerializer.levels(type).forEach(each -> names.addAll(UnsavedFields.listed(each, "reknit$generated")));
            return names;
        }
    };

    private final Object root;
    private final ObjectLoader loader;
    private final StoredGraph stored;
    private final FixedParts fixed;
    /** The assignments that step 1 queues. {@link ConstructedObjects} runs them as step 4. */
    private final List<Runnable> afterFinals;

    /** The slots of the objects that will be assigned to final fields. Step 1 sets them, and step 2 reads them. */
    private final BitSet assignedSlots = new BitSet(0);

    /** The constructed objects that already represent a saved one. They are added during steps 2 and 3. */
    private final Set<Object> filled = Collections.newSetFromMap(new IdentityHashMap<>(4));

    /** The assignments that step 3 has yet to examine for objects behind a view, or within a fixed object. */
    private final Deque<Assignment> unpaired = new ArrayDeque<>();

    /** The assignments of step 4 whose record has copied a filled component. Step 5 may undo them. */
    private final List<Assignment> withCopiedComponent = new ArrayList<>(0);

    private final ConstructedCollections collections;
    /** The result of {@link #discarded()}. */
    private final Set<Field> discarded = new LinkedHashSet<>(0);

    /**
     * Whether a generated field leads to mutable objects, so that the final fields of any part may be generated too.
     */
    private boolean hasGeneratedParts;

    /** The immutable values that were assigned to fields which are not generated. {@link #changed} compares them. */
    private final List<Replacement> replacements = new ArrayList<>(0);

    private record Replacement(
            Field field,
            boolean isOfPart,
            @Nullable Object constructed,
            @Nullable Object recovered) {
        boolean differs() {
            if (constructed == null || recovered == null) {
                return true;
            }
            try {
                if (!(constructed instanceof URL) && constructed.equals(recovered)) { // A URL would resolve its host.
                    return false;
                }
            } catch (RuntimeException incomplete) {
                // The saved object may still need its AfterRecovery method.
            }
            return !VerificationMode.isSame(constructed, recovered);
        }
    }

    RecoveredFinals(Object root, ObjectLoader loader, FixedParts fixed, List<Runnable> afterFinals) {
        this.root = root;
        this.loader = loader;
        this.stored = loader.stored();
        this.fixed = fixed;
        this.afterFinals = afterFinals;
        this.collections = new ConstructedCollections(loader, filled);
    }

    // ---- step 1: offering each final field

    /** Assigns one field, now or once all constructed objects have been paired. The input is at the saved value. */
    void assign(Field field, Object holder, Shape.Field saved, StateReader in) {
        Object constructed = Instances.get(field, holder);
        int start = in.at;
        // The key has selected the saved state, and a bean is not state.
        if (field.isAnnotationPresent(Key.class) || SaveableSerializer.isInjected(constructed)) {
            return;
        }
        boolean isReference = saved.letter() == 'L';
        if (isReference && constructed != null && standsForConstructed(constructed, in)) {
            return;
        }
        in.at = start;
        // Tag.OBJECT precedes the number of an object; other values are inline.
        boolean isNumbered = isReference && in.one() == Tag.OBJECT;
        if (isNumbered) {
            long number = in.number();
            hasGeneratedParts |= isGenerated(field, holder) && fixed.reachesMutable(number);
            assignedSlots.set(stored.slot(number));
            Assignment assignment = new Assignment(field, holder, number);
            unpaired.add(assignment);
            afterFinals.add(assignment);
        } else {
            in.at = start;
            assignValue(field, holder, saved, in);
        }
    }

    private boolean isGenerated(Field field, Object holder) {
        return holder == root && GENERATED.get(root.getClass()).contains(field.getName());
    }

    /**
     * Returns whether a saved value stands for the constructed object. That is the case for the values whose contents
     * are not saved: a lock object, a comparator or clock that is saved by name, and another durable object. Advances
     * the input by an unspecified amount.
     */
    private boolean standsForConstructed(Object constructed, StateReader in) {
        boolean isLock = constructed.getClass() == Object.class || constructed instanceof SaveableLock;
        byte tag = in.one();
        if (tag != Tag.OBJECT && tag != Tag.VALUE) {
            return tag == Tag.NULL && isLock;
        }
        StoredClass type = tag == Tag.OBJECT ? stored.typeOf(stored.slot(in.number())) : stored.stored(in.count());
        if (type.descriptor.name().equals(Descriptor.CONSTRUCTOR_VALUE)) {
            return true;
        }
        if (isLock) {
            return type.descriptor.name().equals(Object.class.getName());
        }
        if (!constructed.getClass().isAnnotationPresent(Checkpointed.class)
                || !loader.serializer(type).type().isInstance(constructed)) {
            return false;
        }
        if (InstanceLock.listenerOf(constructed) instanceof StateOwner owner) {
            return tag == Tag.VALUE && Objects.equals(owner.key(), in.boxed('L')); // The value is the saved key.
        }
        // A durable object has no identity until its constructor returns, and a lookup would construct it again.
        return true;
    }

    /** Assigns an inline or primitive value: now, unless it refers to objects or meets a constructed collection. */
    private void assignValue(Field field, Object holder, Shape.Field saved, StateReader in) {
        int start = in.at;
        List<Long> references = new ArrayList<>(0);
        stored.valueSkipper().skip(saved.letter(), in, references::add);
        boolean isImmutable = references.isEmpty() || references.stream().noneMatch(fixed::reachesMutable);
        hasGeneratedParts |= !isImmutable && isGenerated(field, holder);
        Runnable assignment = () -> {
            in.at = start;
            char letter = Conversion.letter(field.getType().descriptorString());
            replace(field, holder, Conversion.to(letter, in.boxed(saved.letter()), saved), isImmutable);
        };
        if (references.isEmpty() && !ConstructedCollections.isMutable(Instances.get(field, holder))) {
            assignment.run(); // The hash code of the holder may depend on it.
        } else {
            afterFinals.add(assignment);
        }
    }

    /**
     * The assignment of a saved object to a final field. Step 3 calls {@link #pair}, which sets the two flags, and step
     * 4 calls {@link #run}, which reads them. {@code pair} descends through nested fixed objects: {@link #fillParts}
     * has {@link FixedParts} match their parts, and that passes each pair back to {@link #paired}.
     */
    private final class Assignment implements Runnable, FixedParts.Pairing {
        private final Field field;
        private final Object holder;
        private final long number;
        private final @Nullable Object constructed;

        /** Whether the collection behind the views is filled, so that the field keeps its constructed object. */
        private boolean isKept;

        /** Whether an object within the constructed one is filled, so that the replacement should hold it too. */
        private boolean hasFilledParts;

        Assignment(Field field, Object holder, long number) {
            this.field = field;
            this.holder = holder;
            this.number = number;
            this.constructed = Instances.get(field, holder);
        }

        /** Matches the constructed object with the saved one, and fills the mutable objects behind or within it. */
        void pair() {
            int slot = stored.slot(number);
            if (constructed != null && constructed != stored.slots().objects[slot]) {
                isKept = fillBehindViews(slot, constructed);
                if (!isKept) {
                    fillParts(slot, constructed, this);
                }
            }
        }

        /** Returns whether a fixed object is about to replace the constructed one. */
        boolean replacesFixed() {
            int slot = stored.slot(number);
            return constructed != null
                    && !isKept
                    && stored.slots().objects[slot] == null
                    && stored.typeOf(slot).descriptor.isFixed();
        }

        @Override
        public void paired(long savedNumber, Object existing) {
            int slot = stored.slot(savedNumber);
            if (SaveableSerializer.isInjected(existing)) {
                return;
            }
            if (canFill(slot, existing)) {
                loader.refill(savedNumber, existing);
                hasFilledParts = true;
            } else if (!fillBehindViews(slot, existing)) {
                fillParts(slot, existing, this);
                noteIfStateIsLost(field, existing);
            }
        }

        @Override
        public void ambiguous() {
            discarded.add(field);
        }

        @Override
        public void run() {
            if (!isKept) {
                Object recovered = loader.object(number);
                replace(field, holder, recovered, recovered != constructed && !fixed.reachesMutable(number));
                if (hasFilledParts && hasCopied(constructed, recovered)) {
                    withCopiedComponent.add(this);
                }
            }
        }

        /** Puts the constructed record back if it equals the saved one, since only it holds the filled objects. */
        void keepIfEqual() {
            if (constructed != null && VerificationMode.isSame(constructed, loader.object(number))) {
                set(field, holder, constructed);
                loader.noteDiffersFromStored();
            } else {
                discarded.add(field);
            }
        }
    }

    // ---- step 2: deciding whether a constructed object is filled

    /** Returns whether a constructed object is not filled: the saved one will take its place, or it is a lock. */
    boolean skipsFilling(int slot, @Nullable Object existing) {
        return (existing != null && existing.getClass() == Object.class)
                || (assignedSlots.get(slot) && !canFill(slot, existing));
    }

    /** Notes that a constructed object has taken the slot of a saved one. */
    void filled(Object existing) {
        filled.add(existing);
    }

    /**
     * Returns whether a constructed object can stand for the saved object in a slot. The pairing is one to one, so
     * neither may have another partner. A plain collection only has to accept the contents; any other object must be of
     * the saved class.
     */
    private boolean canFill(int slot, @Nullable Object existing) {
        Object bound = stored.slots().objects[slot];
        if (existing == null) {
            return false;
        }
        if (bound != null) {
            return bound == existing;
        }
        if (SaveableSerializer.isOwner(existing)) {
            return true; // An earlier version has saved a copy of that durable object.
        }
        Descriptor saved = stored.typeOf(slot).descriptor;
        Serializer current = loader.serializerFor(slot, existing);
        if (filled.contains(existing) || current instanceof RefusedSerializer) {
            return false;
        }
        if (ConstructedCollections.isPlain(current)
                || current.descriptor().name().equals(Descriptor.AS_LIST)) {
            return collections.canTake(slot, existing, current);
        }
        return hasSavedClass(slot, existing, current) && canFillOfSameClass(slot, existing, saved, current);
    }

    /** Returns whether an object of the saved class is filled, rather than replaced. */
    private boolean canFillOfSameClass(int slot, Object existing, Descriptor saved, Serializer current) {
        if (existing.getClass().isArray()) {
            return stored.atFields(slot).signedInt() == Array.getLength(existing);
        }
        boolean hasNoData = saved.fields().isEmpty() && saved.contents() == Contents.NONE;
        if (!saved.isFixed() || hasNoData) {
            return true;
        }
        // The object itself cannot change. It is kept only for the mutable objects in its fields, or behind the view.
        if (saved.kind() == Kind.OBJECT) {
            return fixed.reachesMutable(stored.slots().number(slot)) && !isConstant(existing);
        }
        return canFillBehind(slot, current.shown(existing));
    }

    /** Returns whether a static field holds an object. It is saved by that name, so its parts are not this state's. */
    private static boolean isConstant(Object existing) {
        return ConstantSerializer.ofConstant(existing) != null;
    }

    /** Returns whether an object has the class of the saved one and, if it is an atomic array, its length. */
    private boolean hasSavedClass(int slot, Object existing, Serializer current) {
        Descriptor saved = stored.typeOf(slot).descriptor;
        Serializer savedWith = loader.serializer(stored.typeOf(slot));
        if (!current.fillsLater() || !savedWith.fillsLater() || Form.isEager(saved)) {
            return false; // One of the two gets its data only while it is created.
        }
        if (!FinalFields.fits(current, saved, savedWith instanceof SaveableSerializer ? savedWith : null)) {
            return false;
        }
        // Any JDK class with the same kind of contents fits, so compare the names too, as earlier releases store them.
        return current.formerDescriptor()
                        .name()
                        .equals(savedWith.formerDescriptor().name())
                && !FinalFields.isOtherCollection(loader, slot, existing, current);
    }

    /** Returns whether the collection behind a constructed view can be filled with the one behind the saved view. */
    private boolean canFillBehind(int viewSlot, @Nullable Object shown) {
        List<Long> behind = new ArrayList<>(1);
        stored.valueSkipper().neededToCreate(stored.typeOf(viewSlot), stored.atFields(viewSlot), behind::add);
        return behind.size() == 1 && canFill(stored.slot(behind.get(0)), shown);
    }

    // ---- step 3: pairing the objects behind views and within fixed objects

    /** Fills the constructed objects that no final field holds directly. Call it before any field is assigned. */
    void pairIndirectly() {
        List<Assignment> replacing = new ArrayList<>(0);
        while (!unpaired.isEmpty()) {
            Assignment each = unpaired.remove();
            each.pair();
            if (each.replacesFixed()) {
                replacing.add(each);
            }
        }
        if (!replacing.isEmpty()) {
            UnchangedObjects unchanged = new UnchangedObjects(loader, fixed, filled);
            for (Assignment each : replacing) {
                unchanged.keep(stored.slot(each.number), Objects.requireNonNull(each.constructed));
            }
        }
    }

    /** Fills a collection around which the code has added, removed or exchanged a view. Returns false if it cannot. */
    private boolean fillBehindViews(int slot, Object existing) {
        int backingSlot = collections.backing(slot);
        Object backing = ConstructedCollections.backing(existing);
        boolean hasNoViews = backingSlot == slot && backing == existing;
        if (hasNoViews || !canFill(backingSlot, backing)) {
            return false;
        }
        loader.refill(stored.slots().number(backingSlot), backing);
        loader.noteDiffersFromStored(); // No checkpoint has the constructed view.
        return true;
    }

    /**
     * Fills the mutable objects within a fixed value, such as a record or immutable collection, so that its replacement
     * holds the same objects. That is possible only while the replacement is not created.
     */
    private void fillParts(int savedSlot, Object constructed, Assignment assignment) {
        int slot = collections.backing(savedSlot);
        Object existing = ConstructedCollections.backing(constructed);
        StoredClass type = stored.typeOf(slot);
        boolean isFixedValue = type.descriptor.isFixed() && type.descriptor.kind() != Kind.OBJECT;
        if (!isFixedValue
                || stored.slots().objects[slot] != null
                || !fixed.reachesMutable(stored.slots().number(slot))) {
            return;
        }
        Serializer current = loader.serializerFor(slot, existing);
        boolean isSameClassAndNoView = current == loader.serializer(type) && !current.isView(existing);
        boolean isAlikeCollection = current instanceof ImmutableCollectionSerializers
                && current.descriptor().contents() == type.descriptor.contents();
        if (isSameClassAndNoView || isAlikeCollection) {
            new FixedParts(loader, assignment).refill(slot, existing);
        }
    }

    // ---- step 4: replacing the value of a field

    /**
     * Assigns a value, unless the constructed collection can take its contents. An object takes over the services and
     * locks of the constructed object that it replaces.
     */
    private void replace(Field field, Object holder, @Nullable Object recovered, boolean isImmutable) {
        Object constructed = Instances.get(field, holder);
        boolean keepsConstructed = constructed == recovered || collections.copyLater(recovered, constructed);
        if (keepsConstructed) {
            return;
        }
        if (constructed != null && !field.getType().isPrimitive()) {
            noteIfStateIsLost(field, constructed);
            if (recovered != null && needsUnsavedFields(recovered, constructed)) {
                copyUnsaved(constructed, recovered);
            }
        }
        OmittedFields.copy(constructed, recovered);
        set(field, holder, recovered);
        if (isImmutable && holder instanceof Saveable && !isGenerated(field, holder)) {
            replacements.add(new Replacement(field, holder != root, constructed, recovered));
        }
    }

    /** Returns whether a recovered object is a new instance of the constructed one's class, with assignable fields. */
    private boolean needsUnsavedFields(Object recovered, Object constructed) {
        return constructed.getClass() == recovered.getClass()
                && !Serializers.isInline(recovered)
                && !(recovered instanceof Record)
                && !filled.contains(recovered);
    }

    /**
     * Copies the unsaved fields that must survive a replacement, such as {@code @Ephemeral} and final transient ones. A
     * non-final transient field is not copied.
     */
    private static void copyUnsaved(Object from, Object to) {
        for (Class<?> level : FieldsSerializer.levels(from.getClass())) {
            if (!Shape.isWoven(level)) {
                continue;
            }
            for (Field each : Instances.fieldsOf(level)) {
                FieldRole role = DeclaredField.role(each);
                boolean isCopied = role == FieldRole.TRANSIENT
                        ? Modifier.isFinal(each.getModifiers())
                        : role.isLeftToApplication();
                if (isCopied) {
                    Instances.set(each, to, Instances.get(each, from));
                }
            }
        }
    }

    /** Sets a final field, or throws if the value does not fit its current type. */
    static void set(Field field, Object holder, @Nullable Object value) {
        Class<?> type = field.getType();
        boolean fits = type.isPrimitive() ? value != null : value == null || type.isInstance(value);
        if (!fits) {
            throw new StateReadException("The saved state has "
                    + (value == null
                            ? "null"
                            : "a " + Serializers.of(value).descriptor().name())
                    + " for the final field " + FinalFields.name(field)
                    + ", which is of type " + type.getTypeName()
                    + " now. Give the field its former type, or mark it @Ephemeral if it is not data.");
        }
        Instances.set(field, holder, value);
    }

    /** Returns whether a recovered record holds another object where the constructed one holds a filled object. */
    private boolean hasCopied(@Nullable Object constructed, @Nullable Object recovered) {
        if (!(constructed instanceof Record) || recovered == null || recovered.getClass() != constructed.getClass()) {
            return false;
        }
        for (RecordComponent each : constructed.getClass().getRecordComponents()) {
            Object part = FixedParts.get(each, (Record) constructed);
            Object now = FixedParts.get(each, (Record) recovered);
            if (part != now && (filled.contains(part) || hasCopied(part, now))) {
                return true;
            }
        }
        return false;
    }

    // ---- step 5, and the fields whose constructed state is lost

    /** Performs the steps that need the contents of the recovered objects. */
    void complete() {
        collections.copyContents();
        withCopiedComponent.forEach(Assignment::keepIfEqual);
        withCopiedComponent.clear();
    }

    /** Returns the fields that have lost a mutable object which the constructor created. */
    Set<Field> discarded() {
        return discarded;
    }

    /**
     * Returns the fields of woven classes whose saved value is immutable and differs from the constructed one, unless
     * that is expected of every construction, or the compiler has inlined the value. Call it after the load.
     */
    List<Field> changed() {
        List<Field> changed = new ArrayList<>(0);
        for (Replacement each : replacements) {
            if (!(each.isOfPart && hasGeneratedParts)
                    && each.differs()
                    && !UnsavedFields.listed(each.field.getDeclaringClass(), "reknit$inlined")
                            .contains(each.field.getName())) {
                changed.add(each.field);
            }
        }
        return changed;
    }

    private void noteIfStateIsLost(Field field, Object constructed) {
        if (isMutable(constructed, Collections.newSetFromMap(new IdentityHashMap<>(1)))) {
            discarded.add(field);
        }
    }

    /** Returns whether an object is mutable state, or has final fields that lead to such state which is not filled. */
    private boolean isMutable(Object constructed, Set<Object> seen) {
        Object existing = ConstructedCollections.backing(constructed);
        Serializer serializer = Serializers.of(existing.getClass());
        Descriptor type = serializer.descriptor();
        if (hasNoStateToLose(existing, serializer) || !seen.add(existing)) {
            return false;
        }
        // A mutable object or a view has state to lose, unless it is an empty array.
        if (!type.isFixed() || serializer.isView(existing)) {
            return !existing.getClass().isArray() || Array.getLength(existing) > 0;
        }
        boolean hasFields = serializer instanceof SaveableSerializer || serializer instanceof FieldsSerializer;
        if (!hasFields || type.kind() != Kind.OBJECT) {
            return false;
        }
        for (int i = 0; i < type.finals(); i++) {
            Object part = Instances.get(serializer.field(i), existing);
            if (part != null && !filled.contains(part) && isMutable(part, seen)) {
                return !isConstant(existing);
            }
        }
        return false;
    }

    /** Returns whether an object is a value, is not saved with this state, or is replaced by every recovery. */
    private static boolean hasNoStateToLose(Object existing, Serializer serializer) {
        Descriptor type = serializer.descriptor();
        // An object that is created by readResolve is replaced by every recovery.
        return type.kind().inline
                || Form.isEager(type)
                || serializer instanceof RefusedSerializer
                || SaveableSerializer.isOwner(existing)
                || SaveableSerializer.isInjected(existing);
    }
}
