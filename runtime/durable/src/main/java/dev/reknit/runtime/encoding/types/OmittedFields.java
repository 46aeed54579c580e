package dev.reknit.runtime.encoding.types;

import dev.reknit.Checkpointed;
import dev.reknit.runtime.encoding.StateReadException;
import dev.reknit.runtime.encoding.serializer.RefusedSerializer;
import dev.reknit.runtime.encoding.serializer.Serializer;
import dev.reknit.runtime.internal.ClassCache;
import dev.reknit.runtime.internal.ObjectWalk;
import dev.reknit.runtime.state.fields.DeclaredField;
import dev.reknit.runtime.state.fields.Ephemerals;
import dev.reknit.runtime.state.fields.FieldRole;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps recovery from leaving a field unset that is {@linkplain Ephemerals#includes(Field) ephemeral without an
 * annotation of its own}, since the code of its class does not expect that. Such a field keeps its value only in a
 * <i>constructed</i> object: the durable object, or one that a chain of final fields leads to. Recovery fills those in
 * place, and creates all others without a constructor.
 *
 * @hidden Internal; not part of the API.
 */
public final class OmittedFields {
    private static final ClassValue<List<Field>> OF = new ClassCache<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
            return FieldsSerializer.allFields(type)
                    .filter(each -> DeclaredField.role(each) == FieldRole.EPHEMERAL
                            && Ephemerals.includes(each)
                            && !new DeclaredField(each).isUnserializedVariable()
                            && each.trySetAccessible())
                    .toList();
        }
    };

    private OmittedFields() {}

    /** Rejects an object whose omitted fields recovery would not set. {@code root} is null for an argument. */
    public static void check(Object object, @Nullable Object root, StateWriter to) {
        if (object == root || !hasFields(to.formOf(object.getClass()))) {
            return;
        }
        List<Field> fields = OF.get(object.getClass());
        for (int i = 0; i < fields.size(); i++) {
            Field field = fields.get(i);
            Object value = Instances.get(field, object);
            if (value == null || UnsavedFields.isDefault(field, value)) {
                continue;
            }
            Set<Object> constructed = constructed(root);
            if (!constructed.contains(object)) {
                throw to.refusal(describe(object, field)
                        + ": hold the object in a final field of the durable object, or provide a StateCodec for it");
            }
            if (savedValues(object, to.formOf(object.getClass()).descriptor().finals())
                    .anyMatch(each -> isBound(value, each) && !constructed.contains(each))) {
                throw to.refusal("a " + object.getClass().getName() + ", whose ephemeral field " + field.getName()
                        + " is bound to an object that recovery replaces: provide a StateCodec for it");
            }
        }
    }

    /** Returns whether a value is a mutable saved object, or refers to it directly, as {@code list::add} does. */
    private static boolean isBound(Object value, Object saved) {
        return !Serializers.isInline(saved)
                && !Serializers.of(saved).descriptor().isFixed()
                && (value == saved || refersTo(value, saved, /* isStatic= */ false));
    }

    /** Returns whether one of the static fields, or else of the instance fields, of an object holds a target. */
    private static boolean refersTo(Object holder, Object target, boolean isStatic) {
        return FieldsSerializer.allFields(holder.getClass())
                .anyMatch(each -> Modifier.isStatic(each.getModifiers()) == isStatic
                        && each.trySetAccessible()
                        && Instances.get(each, holder) == target);
    }

    /** Throws if recovery has created an object without a field that was saved before its declaration. */
    static void checkCreated(Object made, @Nullable Field dropped) {
        if (dropped != null
                && OF.get(made.getClass()).contains(dropped)
                && dropped.trySetAccessible()
                && UnsavedFields.isDefault(dropped, Instances.get(dropped, made))) {
            throw new StateReadException(
                    "The saved state has " + describe(made, dropped) + ". Remove that declaration.");
        }
    }

    private static String describe(Object object, Field field) {
        return "a " + object.getClass().getName()
                + ", which is recovered without its constructor, and so without its ephemeral field " + field.getName();
    }

    /** Throws if a final field holds an ephemeral object, where the saved state has data. */
    public static void checkNotEphemeral(@Nullable Object constructed) {
        if (constructed != null && Ephemerals.includes(constructed.getClass())) {
            throw storedEphemeral(constructed.getClass());
        }
    }

    /** Creates the failure for a saved object whose class has become ephemeral. */
    public static StateReadException storedEphemeral(Class<?> type) {
        return new StateReadException(
                "The saved state has data for a " + type.getName()
                        + ", which is now declared not to be state. Remove that declaration. To erase the data, mark the field that holds the object @Ephemeral, if it holds nothing else.");
    }

    /** Returns false if a value is a logger, lock, lambda or the like, or holds only such objects and constants. */
    static boolean mayHoldData(@Nullable Object value) {
        if (value == null || isDispensable(value)) {
            return false;
        }
        Serializer serializer = Serializers.of(value.getClass());
        if (value instanceof Collection<?> elements) {
            return serializer instanceof RefusedSerializer || !elements.stream().allMatch(OmittedFields::isDispensable);
        }
        return !hasFields(serializer) || !savedValues(value, 0).allMatch(OmittedFields::isDispensable);
    }

    private static boolean isDispensable(@Nullable Object value) {
        if (value == null) {
            return true;
        }
        Serializer serializer = Serializers.of(value.getClass());
        return serializer instanceof RefusedSerializer
                ? !(value instanceof Iterable || value instanceof Map)
                : hasFields(serializer) && refersTo(value, value, /* isStatic= */ true);
    }

    /** Returns the values of an object's saved fields from an index on, without nulls. Final fields come first. */
    private static Stream<Object> savedValues(Object holder, int from) {
        Serializer serializer = Serializers.of(holder.getClass());
        return IntStream.range(from, serializer.descriptor().fields().size())
                .boxed()
                .flatMap(each -> Stream.ofNullable(Instances.get(serializer.field(each), holder)));
    }

    /** Returns the constructed objects of a root; none unless it is durable. */
    static Set<Object> constructed(@Nullable Object root) {
        ObjectWalk walk = ObjectWalk.from(root, each -> isDurable(each) == (each == root));
        while (walk.next() instanceof Object next) {
            Serializer serializer = GeneratedSubclassSerializer.ofExisting(next);
            int finals = hasFields(serializer) ? serializer.descriptor().finals() : 0;
            for (int i = 0; i < finals; i++) {
                walk.accept(Instances.get(serializer.field(i), next));
            }
        }
        return walk.seen();
    }

    private static boolean isDurable(Object object) {
        try {
            return object.getClass().isAnnotationPresent(Checkpointed.class);
        } catch (LinkageError unreadable) {
            return false; // A library's annotation needs an absent class.
        }
    }

    static boolean hasFields(Serializer serializer) {
        return serializer instanceof FieldsSerializer || serializer instanceof SaveableSerializer;
    }

    /** Gives a saved object the omitted fields of the constructed one that it replaces, also behind final fields. */
    public static void copy(@Nullable Object constructed, @Nullable Object recovered) {
        Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>(1));
        Deque<Replacement> pending = new ArrayDeque<>(List.of(new Replacement(constructed, recovered)));
        for (Replacement next = pending.poll(); next != null; next = pending.poll()) {
            Object to = next.recovered;
            if (to != null
                    && to != next.constructed
                    && hasFields(Serializers.of(to.getClass()))
                    && !isDurable(to)
                    && seen.add(to)) {
                copy(to.getClass().isInstance(next.constructed) ? next.constructed : null, to, pending);
            }
        }
    }

    private record Replacement(
            @Nullable Object constructed, @Nullable Object recovered) {}

    private static void copy(@Nullable Object from, Object to, Deque<Replacement> pending) {
        for (Field each : OF.get(to.getClass())) {
            if (UnsavedFields.isDefault(each, Instances.get(each, to))) {
                if (from == null) {
                    throw new StateReadException(
                            "The saved state has " + describe(to, each) + ". Create that type in the constructor.");
                }
                Instances.set(each, to, Instances.get(each, from));
            }
        }
        Serializer serializer = Serializers.of(to.getClass());
        for (int i = 0; i < serializer.descriptor().finals(); i++) {
            Field field = serializer.field(i);
            pending.add(new Replacement(from == null ? null : Instances.get(field, from), Instances.get(field, to)));
        }
    }
}
