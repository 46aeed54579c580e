package dev.reknit.runtime.encoding.read;

import dev.reknit.Checkpointed;
import dev.reknit.Ephemeral;
import dev.reknit.Key;
import dev.reknit.runtime.encoding.StateOwner;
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
import dev.reknit.runtime.encoding.types.ConstantSerializer;
import dev.reknit.runtime.encoding.types.Conversion;
import dev.reknit.runtime.encoding.types.FieldsSerializer;
import dev.reknit.runtime.encoding.types.Instances;
import dev.reknit.runtime.encoding.types.SaveableSerializer;
import dev.reknit.runtime.state.InstanceLock;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@link Checkpointed#recoverFinals}: gives each final field of a constructed object its saved value. Not
 * thread-safe.
 *
 * <p>A mutable object that the constructor has created is filled in place where that is possible, because the
 * constructor may have bound a listener or a view to it. Every other value is replaced. Immutable objects are never
 * overwritten, since the application may share them.
 */
final class RecoveredFinals {
    private final ObjectLoader graph;
    private final StoredGraph stored;
    private final FixedParts fixed;
    private final List<Runnable> afterFinals;

    /** The slots of the objects that will be assigned to final fields. */
    private final BitSet assigned = new BitSet(0);

    /** The constructed objects that already represent a saved one. */
    private final Set<Object> filled = Collections.newSetFromMap(new IdentityHashMap<>(4));

    RecoveredFinals(ObjectLoader graph, FixedParts fixed, List<Runnable> afterFinals) {
        this.graph = graph;
        this.stored = graph.stored();
        this.fixed = fixed;
        this.afterFinals = afterFinals;
    }

    void filled(Object there) {
        filled.add(there);
    }

    /** Assigns one field, now or once all constructed objects have been paired. The input is at the saved value. */
    void assign(Field field, Object holder, Shape.Field saved, StateReader in) {
        Object constructed = Instances.get(field, holder);
        if (field.isAnnotationPresent(Key.class) || (constructed != null && isNotData(constructed))) {
            return;
        }
        int start = in.at;
        byte tag = saved.letter() == 'L' ? in.one() : Tag.NULL;
        if (tag == Tag.OBJECT) {
            long number = in.number();
            assigned.set(stored.slot(number));
            afterFinals.add(() -> replace(field, holder, graph.object(number)));
        } else if (tag != Tag.VALUE || constructed == null || !isNameOf(constructed, in)) {
            in.at = start;
            assignValue(field, holder, saved, in);
        }
    }

    /** Returns whether a value is a lock, a bean, a clock, or a durable object that is still being constructed. */
    private static boolean isNotData(Object value) {
        return SaveableSerializer.isSupplied(value)
                || value instanceof InstantSource
                || (value.getClass().isAnnotationPresent(Checkpointed.class) && !SaveableSerializer.isOwner(value));
    }

    /** Returns whether an inline value only names the comparator or durable object that the constructor has set. */
    private boolean isNameOf(Object constructed, StateReader in) {
        StoredClass type = stored.stored(in.count());
        if (type.descriptor.name().equals(Descriptor.CONSTRUCTOR_VALUE)) {
            return true;
        }
        return type.descriptor.kind() == Kind.NAMED
                && InstanceLock.listenerOf(constructed) instanceof StateOwner owner
                && graph.serializer(type).type().isInstance(constructed)
                && Objects.equals(owner.key(), in.boxed('L'));
    }

    private void assignValue(Field field, Object holder, Shape.Field saved, StateReader in) {
        int start = in.at;
        Runnable assignment = () -> {
            in.at = start;
            char letter = Conversion.letter(field.getType().descriptorString());
            Instances.set(field, holder, Conversion.to(letter, in.boxed(saved.letter()), saved));
        };
        List<Long> references = new ArrayList<>(0);
        stored.scan().skip(saved.letter(), in, references::add);
        if (references.isEmpty()) {
            assignment.run(); // The hash code of the holder may depend on it.
        } else {
            afterFinals.add(assignment);
        }
    }

    /** Assigns an object, which takes over the services and locks of the constructed object that it replaces. */
    private void replace(Field field, Object holder, Object recovered) {
        Object constructed = Instances.get(field, holder);
        if (constructed == recovered) {
            return;
        }
        if (constructed != null
                && constructed.getClass() == recovered.getClass()
                && !(recovered instanceof Record)
                && !filled.contains(recovered)) {
            copyUnsaved(constructed, recovered);
        }
        Instances.set(field, holder, recovered);
    }

    private static void copyUnsaved(Object from, Object to) {
        for (Class<?> level : FieldsSerializer.levels(from.getClass())) {
            for (Field each : Shape.isWoven(level) ? Instances.fieldsOf(level) : List.<Field>of()) {
                if (each.isAnnotationPresent(Ephemeral.class)
                        || (Modifier.isTransient(each.getModifiers()) && Modifier.isFinal(each.getModifiers()))) {
                    Instances.set(each, to, Instances.get(each, from));
                }
            }
        }
    }

    /** Returns whether a saved object will take the place of a constructed one, instead of filling it. */
    boolean isReplaced(int slot, @Nullable Object there) {
        return assigned.get(slot) && !canFill(slot, there);
    }

    private boolean canFill(int slot, @Nullable Object there) {
        Object bound = stored.slots().objects[slot];
        if (there == null || bound != null) {
            return there != null && bound == there;
        }
        if (SaveableSerializer.isOwner(there)) {
            return true; // An earlier version has saved a copy of that durable object.
        }
        Descriptor saved = stored.typeOf(slot).descriptor;
        Serializer today = graph.formNow(slot, there);
        if (filled.contains(there) || today instanceof RefusedSerializer || !isAlike(slot, there, today)) {
            return false;
        }
        if (there.getClass().isArray()) {
            return atFields(slot).signedInt() == Array.getLength(there);
        }
        if (!saved.isFixed() || (saved.fields().isEmpty() && saved.contents() == Contents.NONE)) {
            return true;
        }
        return saved.kind() == Kind.OBJECT
                ? fixed.leadsToChange(stored.slots().number(slot)) && ConstantSerializer.ofConstant(there) == null
                : canFillBehind(slot, today.shown(there));
    }

    /** Returns whether an object has the saved class, or is another collection that can take the saved elements. */
    private boolean isAlike(int slot, Object there, Serializer today) {
        Descriptor saved = stored.typeOf(slot).descriptor;
        Serializer then = graph.serializer(stored.typeOf(slot));
        return today.fillsLater()
                && then.fillsLater()
                && !Form.isEager(saved)
                && FinalFields.fits(today, saved, then instanceof SaveableSerializer ? then : null)
                && (today.descriptor().name().equals(then.descriptor().name())
                        || ((there instanceof Collection<?> || there instanceof Map<?, ?>)
                                && !saved.isFixed()
                                && !then.type().isArray()));
    }

    /** Returns whether the collection behind a constructed view can be filled with the one behind the saved view. */
    private boolean canFillBehind(int view, @Nullable Object shown) {
        List<Long> saved = new ArrayList<>(1);
        stored.scan().made(stored.typeOf(view), atFields(view), saved::add);
        return saved.size() == 1 && canFill(stored.slot(saved.get(0)), shown);
    }

    private ByteInput atFields(int slot) {
        ByteInput in = stored.input(slot);
        in.at = stored.slots().starts[slot];
        return in;
    }
}
