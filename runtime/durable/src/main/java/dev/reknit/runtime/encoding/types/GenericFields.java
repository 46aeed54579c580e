package dev.reknit.runtime.encoding.types;

import dev.reknit.runtime.OpenPackages;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Checks the recovered values of one class's generic fields against their declared type arguments, which may have
 * changed since the values were saved. For example, it converts the elements of a {@code List<Integer>} that has become
 * a {@code List<Long>}. Thread-safe.
 */
final class GenericFields {
    private record Declared(Field field, Variable variable, ResolvedType type) {
        Declared(Field field, ResolvedType type) {
            this(field, Variable.of(field), type);
        }
    }

    /** The fields of collections and similar containers, whose elements are converted. */
    private final List<Declared> collections = new ArrayList<>();
    /** The fields that involve the application's own generic classes, which are only checked. */
    private final List<Declared> generic = new ArrayList<>();

    GenericFields(Class<?> type) {
        TypeArguments.of(type).forEach((field, resolved) -> generic.add(new Declared(field, resolved)));
        for (Field field : AfterRecoveryStep.fieldsOf(type).beforeEachClass(OpenPackages::share)) {
            if (AfterRecoveryStep.isSaved(field)
                    && field.getGenericType() instanceof ParameterizedType
                    && ElementTypes.hasElements(field.getType())) {
                field.setAccessible(true);
                collections.add(new Declared(field, ResolvedType.of(field.getGenericType(), Map.of())));
            }
        }
    }

    /**
     * Converts and checks the fields of an object, and returns whether any element was converted. If the object was
     * {@code constructed} by the application, its final fields cannot be replaced.
     */
    boolean convert(Object object, boolean constructed) {
        boolean converted = false;
        try {
            for (Declared each : collections) {
                ElementTypes types = new ElementTypes(each.variable());
                Object before = each.field().get(object);
                Object now = types.convert(each.type(), before);
                if (now != before) {
                    replace(each.field(), object, now, constructed);
                }
                converted |= types.hasConverted();
            }
            for (Declared each : generic) {
                TypeArguments.check(each.variable(), each.type(), each.field().get(object));
            }
        } catch (IllegalAccessException impossible) {
            throw new AssertionError(impossible);
        }
        return converted;
    }

    private static void replace(Field field, Object holder, @Nullable Object value, boolean constructed)
            throws IllegalAccessException {
        if (holder instanceof Record || (constructed && Modifier.isFinal(field.getModifiers()))) {
            throw ElementTypes.unchangeable(Variable.of(field));
        }
        field.set(holder, value);
    }
}
