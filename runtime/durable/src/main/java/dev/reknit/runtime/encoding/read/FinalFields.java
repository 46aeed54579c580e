package dev.reknit.runtime.encoding.read;

import dev.reknit.runtime.encoding.StateReadException;
import dev.reknit.runtime.encoding.StateReader;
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
import dev.reknit.runtime.encoding.types.ResolvedClass;
import dev.reknit.runtime.encoding.types.SaveableSerializer;
import dev.reknit.runtime.encoding.types.Serializers;
import dev.reknit.runtime.encoding.types.UnwovenParts;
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
import java.util.Objects;
import java.util.Set;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Helper methods for restoring final fields. The value of a final field must exist before the object that holds it is
 * instantiated. In an already constructed object, the value exists and cannot be replaced.
 */
final class FinalFields {
    /** The remedy for every constructed value that does not match the saved one. */
    static final String OR_RECOVER = ", or set @Checkpointed(recoverFinals = true).";

    /**
     * The saved final fields of a class and its superclasses, by name. A name that several of these classes declare
     * maps to null.
     */
    private static final ClassValue<Map<String, @Nullable Field>> BY_NAME = new ClassValue<>() {
        @Override
        protected Map<String, @Nullable Field> computeValue(Class<?> type) {
            Map<String, @Nullable Field> fields = new HashMap<>();
            for (Class<?> level = type; level != null; level = level.getSuperclass()) {
                for (Field each : level.getDeclaredFields()) {
                    if (Modifier.isFinal(each.getModifiers())
                            && DeclaredField.role(each).isSaved()) {
                        fields.put(each.getName(), fields.containsKey(each.getName()) ? null : each);
                    }
                }
            }
            return fields;
        }
    };

    private FinalFields() {}

    /**
     * Instantiates an object and the objects that its final fields lead to, dependencies first, without recursion.
     *
     * @param todo tests whether an object is still to be instantiated
     * @param make instantiates one
     */
    static void deepestFirst(
            StoredGraph stored, int start, java.util.function.IntPredicate todo, java.util.function.IntConsumer make) {
        Deque<Integer> open = new ArrayDeque<>();
        Set<Integer> seen = new HashSet<>();
        open.push(start);
        while (!open.isEmpty()) {
            int slot = open.element();
            if (!todo.test(slot)) {
                open.pop();
            } else if (seen.contains(slot)) {
                make.accept(slot);
                open.pop();
            } else {
                seen.add(slot);
                stored.scan().made(stored.typeOf(slot), stored.input(slot), number -> {
                    int to = stored.slot(number);
                    if (todo.test(to) && !seen.contains(to)) {
                        open.push(to);
                    }
                });
            }
        }
    }

    /** Searches the references that instantiation needs; {@code asDeclared} omits fields that are no longer final. */
    static boolean isInCycle(ObjectLoader graph, int slot, boolean asDeclared) {
        StoredGraph stored = graph.stored();
        BitSet seen = new BitSet();
        Deque<Integer> ahead = new ArrayDeque<>(List.of(slot));
        for (Integer next = ahead.poll(); next != null; next = ahead.poll()) {
            LongConsumer follow = number -> {
                int to = stored.slot(number);
                if (stored.slots().objects[to] == null && !seen.get(to)) {
                    seen.set(to);
                    ahead.add(to);
                }
            };
            StoredClass type = stored.typeOf(next);
            if (asDeclared && ResolvedClass.of(type).serializer(graph.types()) instanceof SaveableSerializer woven) {
                forEach(
                        woven,
                        type,
                        stored.input(next),
                        graph,
                        (field, saved, in) -> stored.scan().skip(saved.letter(), in, follow));
            } else {
                stored.scan().made(type, stored.input(next), follow);
            }
        }
        return seen.get(slot);
    }

    /** Reads the key in an embedded copy of a durable object; null if its class has none. */
    static @Nullable String key(ObjectLoader graph, int slot, StoredClass type, Class<?> declared) {
        Field keyField = SaveableSerializer.keyField(declared);
        Object key = null;
        StateReader.Place place = graph.enter(slot, -1);
        for (Shape.Field each : type.fields()) {
            if (keyField != null && each.name().equals(keyField.getName())) {
                key = graph.reader.boxed(each.letter());
                break;
            }
            graph.stored().scan().skip(each.letter(), graph.reader, null);
        }
        graph.reader.goBack(place);
        return key == null ? null : key instanceof Enum<?> constant ? constant.name() : key.toString();
    }

    /** Receives a final field, with an input that is positioned at its saved value. */
    interface Visitor {
        void visit(Field field, Shape.Field saved, StateReader in);
    }

    /**
     * Visits the final fields of a class that have a saved value.
     *
     * @param saved positioned at the first field of the object; not advanced
     */
    static void forEach(Serializer serializer, StoredClass type, ByteInput saved, ObjectLoader graph, Visitor visitor) {
        StateReader in = new StateReader(graph);
        in.enter(saved.bytes, saved.at, saved.end, -1);
        int[] places = graph.stored().scan().offsets(type.descriptor, in);
        FieldMapping mapping = ResolvedClass.of(type).mapping();
        for (int place = 0; place < (mapping == null ? type.finals : mapping.finals()); place++) {
            int source = mapping == null ? place : mapping.sources()[place];
            if (source >= 0) {
                in.at = places[source];
                visitor.visit(serializer.field(place), type.fields().get(source), in);
            }
        }
    }

    /**
     * Throws if the object in a final field cannot be filled with the saved state.
     *
     * @param made the object that already represents the saved one, or null
     * @param serializer the serializer of the saved object's class, if that is woven
     */
    static void check(
            Object there, @Nullable Object made, Descriptor then, @Nullable Serializer serializer, Serializer today) {
        if (made != null) {
            throw new StateReadException("Two final fields refer to two objects of " + then.name()
                    + ", and the saved state has one object for both. Let the constructor set both to the same"
                    + OR_RECOVER);
        }
        if (!fits(today, then, serializer)) {
            throw new StateReadException("A final field refers to a "
                    + there.getClass().getName() + ", and the saved state has a " + then.name()
                    + " for it. Create that type in the constructor" + OR_RECOVER);
        }
    }

    /**
     * Throws if a final field refers to an object that cannot be filled, although an object was saved for it.
     * Keeping what the constructor created would discard the saved values.
     */
    static void checkStillWoven(Serializer today, Descriptor then) {
        if (today instanceof RefusedSerializer refused) {
            throw UnwovenParts.unreadable(refused);
        }
        if (today instanceof CodecSerializer && then.kind() == Kind.OBJECT && !then.isFixed()) {
            throw UnwovenParts.failure(today.type());
        }
    }

    /** As {@link #check}, for the durable object itself. */
    static void checkRoot(Object there, Descriptor then, @Nullable Serializer serializer) {
        if (!fits(GeneratedSubclassSerializer.ofThere(there), then, serializer)) {
            String now = there.getClass().getName();
            throw new StateReadException("it was saved as " + then.name() + ", and is constructed as " + now
                    + " now. Construct the former, or give " + now + " a @Checkpointed(name = \"...\") of its own");
        }
    }

    static boolean fits(Serializer today, Descriptor then, @Nullable Serializer serializer) {
        Descriptor now = today.descriptor();
        if (today instanceof FormSerializer || today instanceof FieldsSerializer || Form.of(then) != null) {
            return today.shapes().get(today.shapes().size() - 1).isNamed(then.name()) && now.kind() == then.kind();
        }
        return serializer == null
                ? now.kind() == then.kind() && now.contents() == then.contents()
                : serializer == today;
    }

    /**
     * Returns false for a JDK collection that differs from the saved one in more than its elements: in its class, or in
     * its {@link ConstructionParameters}.
     */
    static boolean isSameKind(ObjectLoader graph, int slot, Object there, Serializer today) {
        Descriptor now = today.descriptor();
        if (now.kind() != Kind.BUILT_IN
                || now.contents() == Contents.NONE
                || now.version() > 0
                || there.getClass().isArray()) {
            return true;
        }
        boolean hasParameters =
                now.finals() > 0 && !now.fields().get(now.finals() - 1).name().equals("size");
        return now.name().equals(graph.stored().typeOf(slot).descriptor.name())
                && (!hasParameters || ConstructionParameters.areSaved(graph, slot, there, today));
    }

    /**
     * Returns the final fields of a constructed object whose values differ from the saved ones, each as
     * {@code Class.field}.
     *
     * @param saved positioned at the saved fields; not advanced
     */
    static List<String> differing(Object there, StoredClass type, ByteInput saved, ObjectLoader graph) {
        List<String> names = new ArrayList<>(0);
        StateReader in = new StateReader(graph);
        in.enter(saved.bytes, saved.at, saved.end, -1);
        for (Shape.Field each : type.fields().subList(0, type.descriptor.finals())) {
            int from = in.at;
            graph.stored().scan().skip(each.letter(), in, null);
            int to = in.at;
            Field field = each.letter() == 'L' && saved.bytes[from] == Tag.OBJECT
                    ? null
                    : BY_NAME.get(there.getClass()).get(each.name());
            in.at = from;
            if (field != null && differs(field, there, in, each.letter())) {
                names.add(field.getDeclaringClass().getSimpleName() + '.' + field.getName());
            }
            in.at = to;
        }
        return names;
    }

    /**
     * Returns whether a field differs from its saved value. Also compares the string forms, since numbers may have been
     * widened, and not all values define {@code equals}.
     */
    static boolean differs(Field field, Object there, StateReader in, char letter) {
        try {
            field.setAccessible(true);
            Object now = field.get(there);
            if (now != null
                    && (!Serializers.isInline(now)
                            || now instanceof InstantSource
                            || SaveableSerializer.isInjected(now))) {
                // Do not read the saved value: it may be another durable object, for example, and reading would
                // construct that object.
                return false;
            }
            Object then = in.boxed(letter);
            return !Objects.equals(now, then) && !String.valueOf(now).equals(String.valueOf(then));
        } catch (IllegalAccessException | RuntimeException unreadable) {
            return false; // The value is not needed, so this failure must not end the recovery.
        }
    }
}
