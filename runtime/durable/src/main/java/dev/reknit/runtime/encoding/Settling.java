package dev.reknit.runtime.encoding;

import dev.reknit.AfterRecovery;
import dev.reknit.runtime.OpenPackages;
import dev.reknit.runtime.encoding.types.ElementTypes;
import dev.reknit.runtime.encoding.types.FieldsSerializer;
import dev.reknit.runtime.encoding.types.LibraryTypes;
import dev.reknit.runtime.encoding.types.ResolvedType;
import dev.reknit.runtime.encoding.types.Serializers;
import dev.reknit.runtime.encoding.types.TypeArguments;
import dev.reknit.runtime.encoding.types.Variable;
import dev.reknit.runtime.internal.ClassCache;
import dev.reknit.runtime.internal.Internal;
import dev.reknit.runtime.state.CapturableTypes;
import dev.reknit.runtime.state.fields.DeclaredField;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The post-recovery step for the objects of one class. Checks their collections and generic objects against the
 * declared type arguments, which may have changed since they were saved, and calls their {@link AfterRecovery} methods.
 *
 * @hidden Internal; not part of the API.
 */
public final class Settling {
    private static final ClassValue<Settling> ALL = new ClassCache<>() {
        @Override
        protected Settling computeValue(Class<?> type) {
            return new Settling(type);
        }
    };

    /** Whether a class is saved field by field without being woven. The supported libraries need no such step. */
    private static final ClassValue<Boolean> UNWOVEN = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return CapturableTypes.hasLibraryState(type)
                    && !LibraryTypes.isKnown(type)
                    && Serializers.of(type) instanceof FieldsSerializer;
        }
    };

    private record Declared(Field field, Variable variable, ResolvedType type) {
        Declared(Field field, ResolvedType type) {
            this(field, Variable.of(field), type);
        }
    }

    private final List<Declared> collections = new ArrayList<>();
    private final List<Declared> generic = new ArrayList<>();
    private final List<Field> numbers = new ArrayList<>();
    private final List<Method> methods = new ArrayList<>();

    private Settling(Class<?> type) {
        TypeArguments.of(type).forEach((field, resolved) -> generic.add(new Declared(field, resolved)));
        for (Class<?> each = type; hasSavedFields(each); each = each.getSuperclass()) {
            OpenPackages.share(each);
            for (Field field : each.getDeclaredFields()) {
                if (isAssignableNumber(field) && FieldsSerializer.isDropped(field, type)) {
                    field.setAccessible(true);
                    numbers.add(field);
                }
                if (isSaved(field)
                        && field.getGenericType() instanceof ParameterizedType
                        && ElementTypes.hasElements(field.getType())) {
                    field.setAccessible(true);
                    collections.add(new Declared(field, ResolvedType.of(field.getGenericType(), Map.of())));
                }
            }
            for (Method method : each.getDeclaredMethods()) {
                if (!each.isRecord() && method.isAnnotationPresent(AfterRecovery.class) && isLast(method)) {
                    method.setAccessible(true);
                    methods.add(0, method);
                }
            }
        }
    }

    @Internal
    public static boolean hasSavedFields(@Nullable Class<?> type) {
        return type != null && (type.isRecord() || Saveable.class.isAssignableFrom(type) || UNWOVEN.get(type));
    }

    /** Returns whether an object needs this step. */
    @Internal
    public static boolean concerns(Object object) {
        return object instanceof Saveable || object instanceof Record || UNWOVEN.get(object.getClass());
    }

    @Internal
    public static boolean isSaved(Field field) {
        return DeclaredField.role(field).isSaved();
    }

    private static boolean isAssignableNumber(Field field) {
        return (field.getModifiers() & (Modifier.STATIC | Modifier.FINAL)) == 0
                && !field.isSynthetic()
                && (field.getType() == int.class || field.getType() == Integer.class);
    }

    /** Resets the unsaved integer fields, which may cache a hash code. Returns whether any of them was set. */
    @Internal
    public boolean forgetNumbers(Object object) {
        boolean any = false;
        try {
            for (Field each : numbers) {
                Integer empty = each.getType() == int.class ? Integer.valueOf(0) : null;
                any |= !Objects.equals(each.get(object), empty);
                each.set(object, empty);
            }
        } catch (IllegalAccessException impossible) {
            throw new AssertionError(impossible);
        }
        return any;
    }

    /**
     * Returns whether a method is not overridden. Overridden methods are skipped, so that the override is called only
     * once.
     */
    private boolean isLast(Method method) {
        return Modifier.isPrivate(method.getModifiers())
                || methods.stream()
                        .noneMatch(each ->
                                each.getName().equals(method.getName()) && !Modifier.isPrivate(each.getModifiers()));
    }

    @Internal
    public static Settling of(Class<?> type) {
        return ALL.get(type);
    }

    /** Returns whether the class has {@link AfterRecovery} methods. */
    @Internal
    public boolean asks() {
        return !methods.isEmpty();
    }

    /**
     * Converts the elements of collections to their currently declared types.
     *
     * @param constructed whether the object's own constructor has set its final fields
     * @return whether any element was converted
     * @throws StateReadException if an element cannot be converted
     */
    @Internal
    public boolean convert(Object object, boolean constructed) {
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

    /** Calls the {@link AfterRecovery} methods of an object. */
    public static void recovered(Object object) {
        for (Method each : of(object.getClass()).methods) {
            try {
                Object unused = each.invoke(object);
            } catch (InvocationTargetException thrown) {
                throw new StateReadException(
                        each + ", which is called after recovery, throws " + thrown.getCause(), thrown.getCause());
            } catch (IllegalAccessException | IllegalArgumentException e) {
                throw new StateReadException(
                        "@AfterRecovery on " + each + "; allowed: an instance method without parameters", e);
            }
        }
    }
}
