package dev.reknit.runtime.encoding.read;

import dev.reknit.Key;
import dev.reknit.runtime.encoding.StateReadException;
import dev.reknit.runtime.encoding.serializer.Serializer;
import dev.reknit.runtime.encoding.stored.ByteInput;
import dev.reknit.runtime.encoding.stored.Contents;
import dev.reknit.runtime.encoding.stored.Kind;
import dev.reknit.runtime.encoding.stored.Shape;
import dev.reknit.runtime.encoding.stored.StoredClass;
import dev.reknit.runtime.encoding.stored.StoredGraph;
import dev.reknit.runtime.encoding.types.ConstructorValues;
import dev.reknit.runtime.encoding.types.Conversion;
import dev.reknit.runtime.encoding.types.Difference;
import dev.reknit.runtime.encoding.types.Difference.Effect;
import dev.reknit.runtime.encoding.types.ElementTypes;
import dev.reknit.runtime.encoding.types.Instances;
import dev.reknit.runtime.encoding.types.ResolvedType;
import dev.reknit.runtime.encoding.types.SaveableSerializer;
import dev.reknit.runtime.encoding.types.StateReader;
import dev.reknit.runtime.encoding.types.StateTypes;
import dev.reknit.runtime.encoding.types.Variable;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads a state with recovery's {@link ObjectLoader}, but into an instance whose constructor has not run, and calls no
 * {@link dev.reknit.AfterRecovery} method. Not thread-safe.
 *
 * <p>Recovery fills the objects that the constructor has put into final fields. This class takes the place of {@link
 * ConstructedObjects}, and assumes that the constructor would create objects like the saved ones, as far as the
 * declared types allow that.
 *
 * <p>The purpose is to predict whether recovery would accept a stored state, and what it would lose. The caller passes
 * the records to {@link #loader()}, and then calls {@link #fill} and {@link #reportClasses}. What recovery would reject
 * is thrown. What it would ignore is reported as {@code UNREAD}, and what depends on the constructor as {@code
 * UNCHECKED}. A rehearsal must not fail on data that recovery never reads, such as the saved key.
 */
public final class ReadRehearsal {
    private static final Difference ASSUMPTION = new Difference(
            Effect.UNCHECKED,
            "constructors",
            "They are assumed to put objects like the stored ones into final fields. SavedStore.assertRecovers tests that.");

    private final ObjectLoader loader;
    private final StoredGraph stored;
    private final Consumer<Difference> findings;

    /** The checks that need the contents of collections. */
    private final List<Runnable> afterContents = new ArrayList<>(0);

    /** Whether the objects in the root's final fields are being created, which is the constructor's job in recovery. */
    private boolean isInFinals;

    /** Creates a rehearsal that passes its findings to a consumer, possibly more than once. */
    public ReadRehearsal(StateTypes types, Consumer<Difference> findings) {
        this.loader = new ObjectLoader(types, this);
        this.stored = loader.stored();
        this.findings = findings;
    }

    /** Returns the loader, which takes the records. */
    public ObjectLoader loader() {
        return loader;
    }

    /**
     * Restores the state into a {@linkplain Instances#blank blank} instance of a durable class.
     *
     * @throws StateReadException if recovery would reject the state
     */
    public void fill(Object root, long number) {
        Object _ = ApplicationCode.run(() -> {
            loader.prepare(root);
            int slot = stored.slot(number);
            Serializer saved = loader.serializer(stored.typeOf(slot));
            FinalFields.checkRoot(
                    root, stored.typeOf(slot).descriptor, saved instanceof SaveableSerializer ? saved : null);
            isInFinals = true;
            restoreBlank(slot, root);
            isInFinals = false;
            loader.finish();
            afterContents.forEach(Runnable::run);
            return root;
        });
    }

    /** Returns the object with a number, and creates it if necessary; null if the number is not stored. */
    public @Nullable Object find(long number) {
        int slot = stored.slots().find(number);
        if (slot < 0) {
            return null;
        }
        Object made = stored.slots().objects[slot];
        return made != null ? made : loader.read(number);
    }

    /** Reports how the classes that have been read so far differ from the stored ones. */
    public void reportClasses() {
        new ReadDifferences(loader, findings).report(/* isRecovery= */ false);
    }

    // ---- calls from the loader

    /** Returns a substitute for a comparator or clock that only the constructor would supply; otherwise null. */
    @Nullable
    Object substitute(ConstructorValues.Name name) {
        Class<?> owner = loader.types().named(name.owner());
        // Recovery runs only the root's constructor, which sets the root's own fields and creates the objects in its
        // final ones.
        boolean isLeftToConstructor =
                isInFinals || (owner != null && loader.types().isRoot(owner.getName()));
        if (!isLeftToConstructor) {
            return null;
        }
        findings.accept(new Difference(
                Effect.UNCHECKED,
                name.owner() + '.' + name.field(),
                "The constructor is assumed to set the comparator or clock of this field."));
        return new SubstituteValue();
    }

    // ---- standing in for the constructor

    /**
     * Binds a blank instance to a slot, assigns its final fields, and queues the loading of the rest. The loader calls
     * this for the copy of another durable object that is embedded in this state.
     */
    void restoreBlank(int slot, Object blank) {
        StoredClass type = stored.typeOf(slot);
        loader.bindConstructed(slot, blank);
        FinalFields.forEach(
                loader.serializer(type),
                type,
                stored.input(slot),
                loader,
                (field, saved, in) -> assign(field, blank, saved, in));
        // The loader continues where its reader leaves the record, so move that reader past the final fields.
        StateReader.Place place = loader.enterToConstruct(slot);
        loader.reader.begin(type);
        loader.reader.skipFinalFields();
        loader.loadLater(slot, place);
    }

    /** Assigns one final field. The input is at its saved value. */
    private void assign(Field field, Object holder, Shape.Field saved, StateReader in) {
        boolean isKey = field.isAnnotationPresent(Key.class);
        if (!isKey && saved.letter() == 'L' && in.isAtObject()) {
            assignObject(field, holder, in.objectNumber());
            return;
        }
        try {
            char letter = Conversion.letter(field.getType().descriptorString());
            RecoveredFinals.set(field, holder, Conversion.to(letter, in.boxed(saved.letter()), saved));
        } catch (StateReadException unreadable) {
            // Recovery does not read the key, which is set here just for hashCode methods.
            if (!isKey || field.getType().isPrimitive()) {
                throw unreadable;
            }
        }
    }

    /** Gives a final field a stand-in for the object that the constructor would have created. */
    private void assignObject(Field field, Object holder, long number) {
        int slot = stored.slot(number);
        findings.accept(ASSUMPTION);
        substituteCollection(number);
        // Recovery would fill a constructed woven object, so the same rules apply to the final fields of that object.
        // Another durable object is left to the loader.
        if (stored.slots().objects[slot] == null
                && new FixedParts(loader, /* pairing= */ null).reachesMutable(number)
                && loader.serializer(stored.typeOf(slot)) instanceof SaveableSerializer woven
                && !woven.isDurableClass()) {
            restoreBlank(slot, Instances.blank(woven.type()));
        }
        Object value = loader.object(number);
        if (!field.getType().isInstance(value) && isSameFamily(field.getType(), value)) {
            // The field declares another collection now, which the constructor would create and recovery would fill.
            afterContents.add(() -> checkContents(field, value));
        } else {
            RecoveredFinals.set(field, holder, value);
        }
    }

    /**
     * Lets a plain collection take the contents of a saved one whose comparator or enum type cannot be read. Recovery
     * does not need those for a collection that the constructor has created.
     */
    private void substituteCollection(long number) {
        int slot = stored.slot(number);
        StoredClass type = stored.typeOf(slot);
        boolean isMutableCollection = type.descriptor.kind() == Kind.BUILT_IN
                && !type.descriptor.isFixed()
                && type.descriptor.contents() != Contents.NONE;
        if (isMutableCollection && stored.slots().objects[slot] == null && !canReadFinalFields(slot, type)) {
            loader.refill(number, plainCollection(loader.serializer(type).type()));
        }
    }

    /** Returns whether the values that a collection is created from can be read, and the objects have known classes. */
    private boolean canReadFinalFields(int slot, StoredClass type) {
        StateReader in = new StateReader(loader);
        ByteInput fields = stored.input(slot);
        in.enter(fields.bytes, fields.at, fields.end, /* slotOfObject= */ -1);
        try {
            for (Shape.Field each : type.fields().subList(0, type.finals)) {
                if (each.letter() == 'L' && in.isAtObject()) {
                    Serializer _ = loader.serializer(stored.typeOf(stored.slot(in.objectNumber())));
                } else {
                    Object _ = in.boxed(each.letter());
                }
            }
            return true;
        } catch (StateReadException unreadable) {
            return false;
        }
    }

    private static Object plainCollection(Class<?> saved) {
        if (Map.class.isAssignableFrom(saved)) {
            return new HashMap<>();
        }
        return Set.class.isAssignableFrom(saved) ? new HashSet<>() : new ArrayList<>();
    }

    /** Returns whether a declared type and a value are both maps, or both collections. */
    private static boolean isSameFamily(Class<?> declared, Object value) {
        return value instanceof Map
                ? Map.class.isAssignableFrom(declared)
                : value instanceof Collection && Collection.class.isAssignableFrom(declared);
    }

    /** Checks the contents that recovery would put into a constructed collection of another kind. */
    private void checkContents(Field field, Object saved) {
        Class<?> container = saved instanceof Map ? Map.class : Iterable.class;
        ResolvedType declared = ResolvedType.of(field.getGenericType(), Map.of());
        Object _ = new ElementTypes(Variable.of(field))
                .convert(new ResolvedType(container, declared.argumentsAs(container)), saved);
        if (Set.class.isAssignableFrom(field.getType())
                && saved instanceof Collection<?> all
                && new HashSet<>(all).size() < all.size()) {
            loader.collapsed.add(field.getType().getName());
        }
    }
}
