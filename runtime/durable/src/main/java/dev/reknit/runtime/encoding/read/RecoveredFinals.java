package dev.reknit.runtime.encoding.read;

import dev.reknit.Checkpointed;
import dev.reknit.Ephemeral;
import dev.reknit.Key;
import dev.reknit.runtime.encoding.StateOwner;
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
import dev.reknit.runtime.encoding.types.ConstantSerializer;
import dev.reknit.runtime.encoding.types.Conversion;
import dev.reknit.runtime.encoding.types.FieldsSerializer;
import dev.reknit.runtime.encoding.types.Instances;
import dev.reknit.runtime.encoding.types.Monitor;
import dev.reknit.runtime.encoding.types.SaveableSerializer;
import dev.reknit.runtime.encoding.types.Serializers;
import dev.reknit.runtime.state.InstanceLock;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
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
 * <p>A mutable object that the constructor has created is filled in place if that makes it equal to the saved one,
 * because the constructor may have bound a listener or a view to it. Every other value is replaced. Immutable objects
 * are never overwritten, since the application may share them.
 */
final class RecoveredFinals {
    private final ObjectLoader graph;
    private final StoredGraph stored;
    private final FixedParts fixed;
    private final List<Runnable> afterFinals;

    /** The slots of the objects that will be assigned to final fields. */
    private final BitSet assigned = new BitSet(0);

    /** The slots of the collections that their field cannot hold, whose elements move to the constructed one. */
    private final BitSet converted = new BitSet(0);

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
        int start = in.at;
        // The key has selected the saved state, and a bean is not state.
        if (field.isAnnotationPresent(Key.class)
                || SaveableSerializer.isInjected(constructed)
                || (constructed != null && saved.letter() == 'L' && isSavedAs(constructed, in))) {
            return;
        }
        in.at = start;
        if (saved.letter() == 'L' && in.one() == Tag.OBJECT) {
            long number = in.number();
            int slot = stored.slot(number);
            assigned.set(slot);
            if (!canHold(field, slot)) {
                converted.set(slot);
            }
            afterFinals.add(() -> replace(field, holder, graph.object(number)));
        } else {
            in.at = start;
            assignValue(field, holder, saved, in);
        }
    }

    /**
     * Returns whether a saved value stands for the constructed object. That is the case for the values whose contents are
     * not saved: a lock object, a comparator or clock that is saved by name, and another durable object.
     */
    private boolean isSavedAs(Object constructed, StateReader in) {
        boolean isLock = constructed.getClass() == Object.class || constructed instanceof Monitor;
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
                || !graph.serializer(type).type().isInstance(constructed)) {
            return false;
        }
        // A durable object has no identity until its constructor returns, and a lookup would construct it again.
        return !(InstanceLock.listenerOf(constructed) instanceof StateOwner owner)
                || (tag == Tag.VALUE && Objects.equals(owner.key(), in.boxed('L')));
    }

    /** Returns false if the type of a field has changed, so that it excludes the saved JDK collection or view. */
    private boolean canHold(Field field, int slot) {
        StoredClass type = stored.typeOf(slot);
        return type.descriptor.kind() != Kind.BUILT_IN
                || field.getType().isAssignableFrom(graph.serializer(type).type());
    }

    private void assignValue(Field field, Object holder, Shape.Field saved, StateReader in) {
        int start = in.at;
        Runnable assignment = () -> {
            in.at = start;
            char letter = Conversion.letter(field.getType().descriptorString());
            set(field, holder, Conversion.to(letter, in.boxed(saved.letter()), saved));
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
        set(field, holder, recovered);
    }

    private static void set(Field field, Object holder, @Nullable Object value) {
        Class<?> type = field.getType();
        if (value == null ? type.isPrimitive() : !type.isPrimitive() && !type.isInstance(value)) {
            throw new StateReadException("The saved state has "
                    + (value == null
                            ? "null"
                            : "a " + Serializers.of(value).descriptor().name())
                    + " for the final field " + field.getDeclaringClass().getName() + '.' + field.getName()
                    + ", which is of type " + type.getTypeName() + " now. Give the field its former type.");
        }
        Instances.set(field, holder, value);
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

    /** Returns whether a constructed object is not filled: the saved one will take its place, or it is a lock. */
    boolean isReplaced(int slot, @Nullable Object there) {
        return (there != null && there.getClass() == Object.class) || (assigned.get(slot) && !canFill(slot, there));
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

    /** Returns whether an object equals the saved one once it is filled, as far as the type of its field allows. */
    private boolean isAlike(int slot, Object there, Serializer today) {
        Descriptor saved = stored.typeOf(slot).descriptor;
        Serializer then = graph.serializer(stored.typeOf(slot));
        return today.fillsLater()
                && then.fillsLater()
                && !Form.isEager(saved)
                && FinalFields.fits(today, saved, then instanceof SaveableSerializer ? then : null)
                && (converted.get(slot)
                        ? (there instanceof Collection<?> || there instanceof Map<?, ?>)
                                && !then.type().isArray()
                        : today.descriptor().name().equals(then.descriptor().name())
                                && FinalFields.isSameKind(graph, slot, there, today, false));
    }

    /** Returns whether the collection behind a constructed view can be filled with the one behind the saved view. */
    private boolean canFillBehind(int view, @Nullable Object shown) {
        List<Long> saved = new ArrayList<>(1);
        stored.scan().made(stored.typeOf(view), atFields(view), saved::add);
        if (saved.size() == 1 && converted.get(view)) {
            converted.set(stored.slot(saved.get(0)));
        }
        return saved.size() == 1 && canFill(stored.slot(saved.get(0)), shown);
    }

    private ByteInput atFields(int slot) {
        ByteInput in = stored.input(slot);
        in.at = stored.slots().starts[slot];
        return in;
    }
}
