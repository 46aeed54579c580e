package dev.reknit.runtime.durable.shared;

import dev.reknit.runtime.GeneratedClasses;
import dev.reknit.runtime.durable.Outbox;
import dev.reknit.runtime.encoding.read.ObjectLoader;
import dev.reknit.runtime.encoding.serializer.Serializer;
import dev.reknit.runtime.encoding.types.AfterRecoveryStep;
import dev.reknit.runtime.encoding.types.Instances;
import dev.reknit.runtime.encoding.types.Serializers;
import dev.reknit.runtime.encoding.types.StateReader;
import dev.reknit.runtime.encoding.types.StateTypes;
import dev.reknit.runtime.internal.ClassCache;
import dev.reknit.runtime.state.CapturableTypes;
import dev.reknit.runtime.state.CopyRules;
import dev.reknit.runtime.state.fields.DeclaredField;
import dev.reknit.runtime.state.fields.FieldRole;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The fields of one class that are not saved, such as transient ones. They may cache values that are derived from the
 * state of a {@link SharedObject}, but may also hold a service or listeners, which a reset would lose. Thread-safe.
 *
 * <p>{@link ConstructedState} knows the initial values of the parts that the object's constructor has created. For
 * parts that were added later, this class takes them from a <i>prototype</i>: an empty instance that is created as
 * recovery would create it. Only a <i>value</i> is copied from there, which is null or an immutable object that is not
 * compared by identity. Before a reload, {@link #resetAsRecovered} resets the selected fields, whatever they hold now.
 */
final class UnsavedFields {
    /** The classes whose unsaved fields do not depend on the state. */
    static final Set<Class<?>> INDEPENDENT = Set.of(Outbox.class);

    private static final ClassValue<UnsavedFields> ALL = new ClassCache<>() {
        @Override
        protected UnsavedFields computeValue(Class<?> type) {
            return new UnsavedFields(type);
        }
    };

    private final Class<?> type;
    /** The unsaved fields that are not final, whether they may be caches or not. */
    private final List<Field> resettable = new ArrayList<>();

    /** The unsaved fields that {@link #mayBeCache}, whether they are final or not. */
    private final List<Field> possibleCaches = new ArrayList<>();

    private final List<Field> savedFinals = new ArrayList<>();

    /** An instance as recovery creates it; null until it is needed. */
    private volatile @Nullable Object prototype;

    private UnsavedFields(Class<?> type) {
        this.type = type;
        for (Class<?> each = GeneratedClasses.bean(type);
                AfterRecoveryStep.hasSavedFields(each);
                each = each.getSuperclass()) {
            Instances.fieldsOf(each).forEach(this::add);
        }
    }

    /** Sorts a field into the lists. */
    private void add(Field field) {
        boolean isFinal = Modifier.isFinal(field.getModifiers());
        FieldRole role = CapturableTypes.role(field, GeneratedClasses.bean(type));
        if (role.isSaved()) {
            if (isFinal) {
                savedFinals.add(field);
            }
        } else if (isMaintainedByApplication(field, role) && !INDEPENDENT.contains(type)) {
            if (!isFinal) {
                resettable.add(field);
            }
            if (mayBeCache(field)) {
                possibleCaches.add(field);
            }
        }
    }

    /** Returns false for an unsaved field that Reknit sets, that has the contents of a library, or is synthetic. */
    private static boolean isMaintainedByApplication(Field field, FieldRole role) {
        return role.isLeftToApplication() && (role.isOnlyRolledBack() || !role.isRolledBack()) && !field.isSynthetic();
    }

    static UnsavedFields of(Class<?> type) {
        return ALL.get(type);
    }

    /**
     * Returns whether an unsaved field is declared transient and nothing else. An injected or {@code @Ephemeral} field
     * holds something other than a cache, such as a service or a counter.
     */
    static boolean mayBeCache(Field field) {
        return DeclaredField.role(field) == FieldRole.TRANSIENT;
    }

    boolean mayHaveCache() {
        return !possibleCaches.isEmpty();
    }

    /** Returns the unsaved fields that are not final. */
    List<Field> resettable() {
        return resettable;
    }

    /** Passes the objects in the saved final fields to a consumer. A reload keeps them, with their caches. */
    void forEachInFinalField(Object holder, Consumer<Object> to) {
        for (Field each : savedFinals) {
            Object value = Instances.get(each, holder);
            if (value != null) {
                to.accept(value);
            }
        }
    }

    /**
     * Gives the selected fields of a part the values of the prototype. A field with an initializer such as {@code new
     * ArrayList<>()} keeps its object, which may hold listeners.
     */
    void resetAsRecovered(Object part, StateTypes types, Predicate<Field> selected) {
        for (Field each : resettable) {
            Object initial = Instances.get(each, prototype(types));
            if (selected.test(each) && ResultKinds.isValue(initial, part)) {
                Instances.set(each, part, initial);
            }
        }
    }

    /** Recovers an instance from zero bytes, which stand for null, 0 and false in its final fields. */
    private Object prototype(StateTypes types) {
        Object known = prototype;
        if (known == null) {
            Serializer serializer = Serializers.of(type);
            byte[] zeros = new byte[Double.BYTES * serializer.descriptor().finals()];
            StateReader reader = new StateReader(new ObjectLoader(types));
            reader.enter(zeros, 0, zeros.length, /* slotOfObject= */ -1);
            known = serializer.make(reader);
            prototype = known;
        }
        return known;
    }

    /**
     * Names the transient fields of a new or reset object that hold a mutable object. Each may be a cache, which would
     * become stale, or a list of listeners, which must stay.
     *
     * @param isPart tests for objects of the state, which are never stale
     */
    void reportMutable(Object holder, Predicate<Object> isPart, Consumer<Field> to) {
        for (int i = 0; i < possibleCaches.size(); i++) {
            Field field = possibleCaches.get(i);
            Object value = field.getType().isPrimitive() ? null : Instances.get(field, holder);
            if (value != null
                    && !CopyRules.isStable(value) // Also excludes immutable objects that are compared by identity.
                    && !ResultKinds.isValue(value, holder)
                    && !(value instanceof Lock || value instanceof ReadWriteLock || value instanceof Condition)
                    && !isPart.test(value)) {
                to.accept(field);
            }
        }
    }

    static String name(Field field) {
        return field.getDeclaringClass().getName() + '.' + field.getName();
    }
}
