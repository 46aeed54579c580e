package dev.reknit.runtime.encoding.read;

import dev.reknit.runtime.encoding.StateReadException;
import dev.reknit.runtime.encoding.serializer.RefusedSerializer;
import dev.reknit.runtime.encoding.serializer.Serializer;
import dev.reknit.runtime.encoding.stored.ByteInput;
import dev.reknit.runtime.encoding.stored.Contents;
import dev.reknit.runtime.encoding.stored.Descriptor;
import dev.reknit.runtime.encoding.stored.Form;
import dev.reknit.runtime.encoding.stored.Kind;
import dev.reknit.runtime.encoding.stored.Shape;
import dev.reknit.runtime.encoding.stored.StoredClass;
import dev.reknit.runtime.encoding.stored.StoredGraph;
import dev.reknit.runtime.encoding.stored.Tag;
import dev.reknit.runtime.encoding.types.CodecSerializer;
import dev.reknit.runtime.encoding.types.FieldMapping;
import dev.reknit.runtime.encoding.types.FieldsSerializer;
import dev.reknit.runtime.encoding.types.FormSerializer;
import dev.reknit.runtime.encoding.types.GeneratedSubclassSerializer;
import dev.reknit.runtime.encoding.types.Instances;
import dev.reknit.runtime.encoding.types.ResolvedClass;
import dev.reknit.runtime.encoding.types.SaveableSerializer;
import dev.reknit.runtime.encoding.types.Serializers;
import dev.reknit.runtime.encoding.types.StateReader;
import dev.reknit.runtime.encoding.types.UnwovenParts;
import dev.reknit.runtime.internal.ClassFields;
import dev.reknit.runtime.state.fields.DeclaredField;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads and checks the saved final fields of stored objects, each of which is addressed by its <i>slot</i>. Final
 * fields constrain a load in two ways:
 *
 * <ul>
 *   <li>For a new object, their values must exist before it is instantiated. That decides the order of creation.
 *   <li>In an object that the application has <i>constructed</i>, they keep their mutable objects, which
 *       must then be able to take the saved data.
 * </ul>
 *
 * <p>Before a constructed object is filled, {@link #checkStillWoven} and {@link #checkFillable} throw if it cannot take
 * the saved data; {@link #checkRoot} does that for the durable object. {@link #fits} is their test of the class. An
 * object that fits may still be {@linkplain #isOtherCollection another collection} than the saved one.
 */
final class FinalFields {
    /**
     * The saved final fields of a class and its superclasses, by name. A name that several of these classes declare
     * maps to null.
     */
    private static final ClassValue<Map<String, @Nullable Field>> BY_NAME = new ClassValue<>() {
        @Override
        protected Map<String, @Nullable Field> computeValue(Class<?> type) {
            Map<String, @Nullable Field> fields = new HashMap<>();
            for (Field each : ClassFields.of(type)) {
                if (Modifier.isFinal(each.getModifiers())
                        && DeclaredField.role(each).isSaved()) {
                    fields.put(each.getName(), fields.containsKey(each.getName()) ? null : each);
                }
            }
            return fields;
        }
    };

    private FinalFields() {}

    // ---- reading saved final fields

    /** Receives a final field, with an input that is positioned at its saved value. */
    interface Visitor {
        void visit(Field field, Shape.Field saved, StateReader in);
    }

    /**
     * Visits the final fields of a class that have a saved value.
     *
     * @param saved positioned at the first field of the object; not advanced
     */
    static void forEach(
            Serializer serializer, StoredClass type, ByteInput saved, ObjectLoader loader, Visitor visitor) {
        StateReader in = new StateReader(loader);
        in.enter(saved.bytes, saved.at, saved.end, /* slotOfObject= */ -1);
        int[] offsets = loader.stored().valueSkipper().offsets(type.descriptor, in);
        FieldMapping mapping = ResolvedClass.of(type).mapping();
        int finals = mapping == null ? type.finals : mapping.finals();
        for (int index = 0; index < finals; index++) {
            int source = mapping == null ? index : mapping.sources()[index];
            if (source >= 0) {
                in.at = offsets[source];
                visitor.visit(serializer.field(index), type.fields().get(source), in);
            }
        }
    }

    /**
     * Reads the key of another durable object from the copy of it that an earlier version has embedded in this graph,
     * where only a reference is stored now. Returns null if its class has no key.
     */
    static @Nullable String keyOfEmbeddedCopy(ObjectLoader loader, int slot, StoredClass type, Class<?> declared) {
        Field keyField = SaveableSerializer.keyField(declared);
        Object key = null;
        StateReader.Place place = loader.enter(slot);
        for (Shape.Field each : type.fields()) {
            if (keyField != null && each.name().equals(keyField.getName())) {
                key = loader.reader.boxed(each.letter());
                break;
            }
            loader.stored().valueSkipper().skip(each.letter(), loader.reader, /* numbers= */ null);
        }
        loader.reader.goBack(place);
        if (key instanceof Enum<?> constant) {
            return constant.name();
        }
        return key == null ? null : key.toString();
    }

    // ---- the order of creation

    /**
     * Instantiates an object and the objects that its final fields lead to, dependencies first, without recursion.
     *
     * @param isPending tests whether an object is still to be instantiated
     * @param make instantiates one
     */
    static void deepestFirst(StoredGraph stored, int start, IntPredicate isPending, IntConsumer make) {
        Deque<Integer> stack = new ArrayDeque<>();
        Set<Integer> seen = new HashSet<>();
        stack.push(start);
        while (!stack.isEmpty()) {
            int slot = stack.element();
            if (!isPending.test(slot)) {
                stack.pop();
            } else if (seen.contains(slot)) {
                make.accept(slot);
                stack.pop();
            } else {
                // First visit: push the objects that are needed to create this one. The second visit creates it.
                seen.add(slot);
                stored.valueSkipper().neededToCreate(stored.typeOf(slot), stored.input(slot), number -> {
                    int to = stored.slot(number);
                    if (isPending.test(to) && !seen.contains(to)) {
                        stack.push(to);
                    }
                });
            }
        }
    }

    /**
     * Returns whether instantiating an object needs that object itself.
     *
     * @param asDeclared whether to ignore the fields that were saved as final, but no longer are
     */
    static boolean isInCycle(ObjectLoader loader, int slot, boolean asDeclared) {
        StoredGraph stored = loader.stored();
        BitSet seen = new BitSet();
        Deque<Integer> toVisit = new ArrayDeque<>(List.of(slot));
        for (Integer next = toVisit.poll(); next != null; next = toVisit.poll()) {
            LongConsumer follow = number -> {
                int to = stored.slot(number);
                if (stored.slots().objects[to] == null && !seen.get(to)) {
                    seen.set(to);
                    toVisit.add(to);
                }
            };
            StoredClass type = stored.typeOf(next);
            if (asDeclared && ResolvedClass.of(type).serializer(loader.types()) instanceof SaveableSerializer woven) {
                forEach(
                        woven,
                        type,
                        stored.input(next),
                        loader,
                        (field, saved, in) -> stored.valueSkipper().skip(saved.letter(), in, follow));
            } else {
                stored.valueSkipper().neededToCreate(type, stored.input(next), follow);
            }
        }
        return seen.get(slot);
    }

    // ---- whether a constructed object can take the saved data

    /**
     * Throws if the constructed object in a final field cannot be filled with the saved state.
     *
     * @param bound the object that already represents the saved one, or null
     * @param savedWoven as for {@link #fits}
     * @param current the serializer of the constructed object
     */
    static void checkFillable(
            Object constructed,
            @Nullable Object bound,
            Descriptor saved,
            @Nullable Serializer savedWoven,
            Serializer current) {
        if (bound != null) {
            throw new StateReadException("Two final fields refer to two objects of " + saved.name()
                    + ", and the saved state has one object for both. Let the constructor set both to the same.");
        }
        if (!fits(current, saved, savedWoven)) {
            throw new StateReadException("A final field refers to a "
                    + constructed.getClass().getName() + ", and the saved state has a " + saved.name()
                    + " for it. Create that type in the constructor.");
        }
    }

    /** As {@link #checkFillable}, for the durable object itself. */
    static void checkRoot(Object constructed, Descriptor saved, @Nullable Serializer savedWoven) {
        if (!fits(GeneratedSubclassSerializer.ofExisting(constructed), saved, savedWoven)) {
            String now = constructed.getClass().getName();
            throw new StateReadException("it was saved as " + saved.name() + ", and is constructed as " + now
                    + " now. Construct the former, or give " + now + " a @Checkpointed(name = \"...\") of its own");
        }
    }

    /**
     * Throws if a final field refers to an object that cannot be filled, although an object was saved for it.
     * Keeping what the constructor created would discard the saved values.
     */
    static void checkStillWoven(Serializer current, Descriptor saved) {
        if (current instanceof RefusedSerializer refused) {
            throw UnwovenParts.unreadable(refused);
        }
        if (current instanceof CodecSerializer && saved.kind() == Kind.OBJECT && !saved.isFixed()) {
            throw UnwovenParts.noLongerWoven(current.type());
        }
    }

    /**
     * Returns whether the class of a constructed object can take the saved data.
     *
     * @param current the serializer of the constructed object
     * @param saved the stored class of the saved object
     * @param savedWoven the current serializer of that class if it is woven; otherwise null
     */
    static boolean fits(Serializer current, Descriptor saved, @Nullable Serializer savedWoven) {
        Descriptor now = current.descriptor();
        // An unwoven class must have the saved name, now or formerly, and still be saved by fields or by its form.
        if (current instanceof FormSerializer || current instanceof FieldsSerializer || Form.of(saved) != null) {
            Shape ownShape = current.shapes().getLast();
            return ownShape.isNamed(saved.name()) && now.kind() == saved.kind();
        }
        // A woven class must be the same. Each class has only one serializer.
        if (savedWoven != null) {
            return savedWoven == current;
        }
        // A JDK class only needs the same kind of contents, so an ArrayList can take those of a LinkedList.
        return now.kind() == saved.kind() && now.contents() == saved.contents();
    }

    /**
     * Returns whether an object is a JDK collection that differs from the saved one in more than its elements: in its
     * class, or in its {@link ConstructionParameters}.
     */
    static boolean isOtherCollection(ObjectLoader loader, int slot, Object constructed, Serializer current) {
        Descriptor now = current.descriptor();
        // A version above 0 means a library's serialized form.
        boolean isJdkCollection = now.kind() == Kind.BUILT_IN
                && now.contents() != Contents.NONE
                && now.version() <= 0
                && !constructed.getClass().isArray();
        if (!isJdkCollection) {
            return false;
        }
        // A JDK collection is stored with pseudo-fields: usually its size, and then any parameters such as a
        // comparator.
        boolean hasParameters =
                now.finals() > 0 && !now.fields().get(now.finals() - 1).name().equals("size");
        return !now.name().equals(loader.stored().typeOf(slot).descriptor.name())
                || (hasParameters && ConstructionParameters.differ(loader, slot, constructed, current));
    }

    // ---- finding constructed objects by their final values

    /**
     * Indexes constructed objects of a stored class by the final fields that hold plain values, such as a name. The
     * values are compared as strings, since numbers may have been widened, and not all values define {@code equals}.
     *
     * @return a function from the slot of a saved object to the constructed objects with its values
     */
    static IntFunction<List<Object>> byFinalValues(StoredClass type, List<Object> constructed, ObjectLoader loader) {
        List<Shape.Field> finals = type.fields().subList(0, type.descriptor.finals());
        // Reading any other saved value would create objects, or construct another durable object.
        List<Shape.Field> compared = finals.stream()
                .filter(field -> constructed.stream().allMatch(each -> plainValue(each, field) != null))
                .toList();
        Map<List<@Nullable String>, List<Object>> index = new HashMap<>();
        for (Object each : constructed) {
            List<@Nullable String> values = new ArrayList<>();
            compared.forEach(field -> values.add(plainValue(each, field)));
            index.computeIfAbsent(values, _ -> new ArrayList<>(1)).add(each);
        }
        return slot -> {
            StateReader in = new StateReader(loader);
            ByteInput saved = loader.stored().atFields(slot);
            in.enter(saved.bytes, saved.at, saved.end, /* slotOfObject= */ -1);
            List<@Nullable String> values = new ArrayList<>();
            for (Shape.Field each : finals) {
                if (compared.contains(each) && (each.letter() != 'L' || in.bytes[in.at] != Tag.OBJECT)) {
                    values.add(String.valueOf(in.boxed(each.letter())));
                } else {
                    loader.stored().valueSkipper().skip(each.letter(), in, /* numbers= */ null);
                }
            }
            return index.getOrDefault(values, List.of());
        };
    }

    /**
     * Returns the string form of a final field's value; null if there is no such field, or its value has an identity.
     */
    private static @Nullable String plainValue(Object holder, Shape.Field saved) {
        Field field = BY_NAME.get(holder.getClass()).get(saved.name());
        if (field == null || !field.trySetAccessible()) {
            return null;
        }
        Object value = Instances.get(field, holder);
        boolean isPlain = value == null
                || (Serializers.isInline(value)
                        && !(value instanceof InstantSource)
                        && !SaveableSerializer.isInjected(value));
        return isPlain ? String.valueOf(value) : null;
    }

    /** Returns the name of a field as {@code Class.field}. */
    static String name(Field field) {
        return field.getDeclaringClass().getName() + '.' + field.getName();
    }
}
