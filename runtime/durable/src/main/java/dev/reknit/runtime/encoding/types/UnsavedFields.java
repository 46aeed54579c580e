package dev.reknit.runtime.encoding.types;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.encoding.serializer.Serializer;
import dev.reknit.runtime.encoding.stored.Descriptor;
import dev.reknit.runtime.encoding.stored.Shape;
import dev.reknit.runtime.event.RuntimeCode;
import dev.reknit.runtime.state.CapturableTypes;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Finds and reports the fields that differ between a stored class and its current version: those that are no longer
 * saved, and added ones that recovery leaves unset. Thread-safe.
 *
 * @hidden Internal; not part of the API.
 */
public final class UnsavedFields {
    /** The constant with the names of the fields that the constructors of a woven class initialize. */
    private static final String INITIALIZED = "reknit$initialized";

    private static final ClassValue<Set<Field>> REPORTED = new ClassValue<>() {
        @Override
        protected Set<Field> computeValue(Class<?> type) {
            return ConcurrentHashMap.newKeySet();
        }
    };

    private UnsavedFields() {}

    /**
     * Stops the warning about unset fields in an environment, so that a later recovery in this process still logs it.
     */
    public static void silence(Environment environment) {
        var _ = environment.part(UnsavedFields.class, _ -> new UnsavedFields());
    }

    /** Maps stored fields, by identity, to the unsaved fields that have their names now. */
    static Map<Shape.Field, Field> successors(Descriptor stored, Class<?> type) {
        Map<Shape.Field, Field> found = new IdentityHashMap<>();
        List<Field> unsaved = FieldsSerializer.allFields(type)
                .filter(each -> CapturableTypes.role(each, type).isLeftToApplication())
                .toList();
        for (Shape.Field field : stored.fields()) {
            unsaved.stream()
                    .filter(each -> each.getName().equals(field.name())
                            || EnumSerializer.formerNames(each).contains(field.name()))
                    .forEach(each -> found.put(field, each));
        }
        return found;
    }

    /** Returns the fields that were not stored, and that may have an initializer which recovery does not run. */
    static List<Field> added(FieldMapping mapping, Serializer serializer, StateTypes types) {
        return IntStream.range(0, mapping.sources().length)
                .filter(each -> mapping.sources()[each] < 0)
                .mapToObj(serializer::field)
                .filter(each -> !AddedFields.isInitialized(each, serializer.type(), types))
                .filter(UnsavedFields::mayHaveInitializer)
                .toList();
    }

    /** Returns whether a constructor may set a field. Only a woven class lists those fields. */
    private static boolean mayHaveInitializer(Field field) {
        return !Shape.isWoven(field.getDeclaringClass()) || isListed(field, INITIALIZED);
    }

    /** Returns whether the weaver has listed a field in a constant of its class. */
    static boolean isListed(Field field, String constant) {
        return listed(field.getDeclaringClass(), constant).contains(field.getName());
    }

    /** Returns the names of the fields that the weaver has listed in a constant of a class. */
    public static List<String> listed(Class<?> type, String constant) {
        String names = constant(type, constant);
        return names == null ? List.of() : List.of(names.split(",", -1));
    }

    /** Reports unset fields of an object, once for each class. */
    static void reportUnset(List<Field> fields, Object made) {
        // An instance of this class in the environment is the flag that silence sets.
        if (Environment.current().existingPart(UnsavedFields.class) != null) {
            return;
        }
        Set<Field> reported = REPORTED.get(made.getClass());
        List<String> names = new ArrayList<>(0);
        for (Field each : fields) {
            if (reported.add(each)) {
                names.add(each.getName());
            }
        }
        if (!names.isEmpty()) {
            Environment.current()
                    .publish(RuntimeCode.RECOVERY_FIELDS_UNSET.with(
                            made.getClass().getName(), String.join(", ", names)));
        }
    }

    static boolean isUnset(Field field, Object holder) {
        return isDefault(field, Instances.get(field, holder));
    }

    /** Returns whether a value is null, 0 or false, like the element of a new array of the field's type. */
    static boolean isDefault(Field field, @Nullable Object value) {
        return Objects.equals(value, Array.get(Array.newInstance(field.getType(), 1), 0));
    }

    /** Returns a string constant that the weaver has added to a class; null if there is none. */
    private static @Nullable String constant(Class<?> type, String name) {
        try {
            Field constant = type.getDeclaredField(name);
            constant.setAccessible(true);
            return (String) constant.get(null);
        } catch (ReflectiveOperationException none) {
            return null;
        }
    }
}
