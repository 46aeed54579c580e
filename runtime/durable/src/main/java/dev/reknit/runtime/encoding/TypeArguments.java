package dev.reknit.runtime.encoding;

import dev.reknit.runtime.OpenPackages;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Refuses objects of the application's generic classes that were saved with other type arguments than they are declared with, as a {@code Box<Integer>}
 * in a field for a {@code Box<Long>}. All values of a declaration have changed alike, so it looks at the nearest ones only.
 */
final class TypeArguments {
    private static final int MOST_OBJECTS = 32;
    private static final int MOST_ELEMENTS = 4;

    /** Of an array or a collection, most of which may be empty. */
    private static final int MOST_PLACES = 1 << 10;

    /** The saved fields of a class whose types have arguments or are variables. */
    private static final ClassValue<List<Field>> GENERIC = new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
            List<Field> generic = new ArrayList<>();
            for (Class<?> each = type; Settling.hasSavedFields(each); each = each.getSuperclass()) {
                OpenPackages.share(each);
                for (Field field : each.getDeclaredFields()) {
                    if (Settling.isSaved(field)
                            && !(field.getGenericType() instanceof Class)
                            && field.trySetAccessible()) {
                        generic.add(field);
                    }
                }
            }
            return List.copyOf(generic);
        }
    };

    private record Declared(ResolvedType type, Object value) {}

    private final Variable variable;

    private TypeArguments(Variable variable) {
        this.variable = variable;
    }

    /** The fields of a class that need it, with their types. */
    static Map<Field, ResolvedType> of(Class<?> type) {
        List<Field> fields = GENERIC.get(type);
        if (fields.isEmpty()) {
            return Map.of();
        }
        Map<Type, ResolvedType> bound = ResolvedType.of(type, Map.of()).variablesOf(type);
        Map<Field, ResolvedType> checked = new LinkedHashMap<>();
        for (Field each : fields) {
            ResolvedType resolved = ResolvedType.of(each.getGenericType(), bound);
            boolean isInherited = !resolved.equals(ResolvedType.of(each.getGenericType(), Map.of()));
            if (hasFinalArgument(resolved, isInherited)) {
                checked.put(each, resolved);
            }
        }
        return checked;
    }

    /** Whether there is something to tell by; what is not within a class of the application, {@link ElementTypes} has seen. */
    private static boolean hasFinalArgument(ResolvedType type, boolean within) {
        boolean below = within || !isOfPlatform(type.raw());
        return (within && isFinalOfPlatform(type.raw()))
                || type.arguments().stream().anyMatch(each -> hasFinalArgument(each, below));
    }

    private static boolean isOfPlatform(Class<?> type) {
        return type.getClassLoader() == null;
    }

    /** Others say nothing: containers keep markers of their own among their elements, and elements in an {@code Object[]}. */
    private static boolean isFinalOfPlatform(Class<?> type) {
        return isOfPlatform(type) && !type.isArray() && Modifier.isFinal(type.getModifiers());
    }

    /**
     * Looks at what a field or parameter has.
     *
     * @throws StateReadException if that is of other types
     */
    static void check(Variable variable, ResolvedType declared, @Nullable Object value) {
        TypeArguments check = new TypeArguments(variable);
        Queue<Declared> ahead = new ArrayDeque<>();
        check.add(declared, value, ahead);
        try {
            for (int left = MOST_OBJECTS; left > 0 && !ahead.isEmpty(); left--) {
                Declared next = ahead.remove();
                check.addParts(next.type(), next.value(), ahead);
            }
        } catch (IllegalAccessException impossible) {
            throw new AssertionError(impossible);
        }
    }

    private void add(ResolvedType type, @Nullable Object value, Queue<Declared> ahead) {
        if (value == null) {
            return;
        }
        if (!type.raw().isInstance(value)) {
            if (isFinalOfPlatform(type.raw()) && isFinalOfPlatform(value.getClass())) {
                throw new StateReadException(
                        "The saved state has a " + value.getClass().getName() + " within " + variable.name()
                                + ", which requires a " + type.raw().getName() + " now. " + variable.cure());
            }
        } else if (!type.arguments().isEmpty()) {
            ahead.add(new Declared(type, value));
        }
    }

    private void addParts(ResolvedType type, Object value, Queue<Declared> ahead) throws IllegalAccessException {
        List<ResolvedType> arguments = type.arguments();
        if (!isOfPlatform(type.raw())) {
            Map<Type, ResolvedType> bound = type.variablesOf(value.getClass());
            for (Field each : GENERIC.get(value.getClass())) {
                add(ResolvedType.of(each.getGenericType(), bound), each.get(value), ahead);
            }
        } else if (value instanceof Map<?, ?> map && arguments.size() == 2) {
            addSome(arguments.get(0), map.keySet(), ahead);
            addSome(arguments.get(1), map.values(), ahead);
        } else if (value instanceof Collection<?> all) {
            addSome(arguments.get(0), all, ahead);
        } else if (value instanceof Object[] all) {
            addSome(arguments.get(0), Arrays.asList(all), ahead);
        } else if (value instanceof Optional<?> optional) {
            add(arguments.get(0), optional.orElse(null), ahead);
        } else if (value instanceof AtomicReference<?> reference) {
            add(arguments.get(0), reference.get(), ahead);
        }
    }

    private void addSome(ResolvedType type, Collection<?> all, Queue<Declared> ahead) {
        int places = MOST_PLACES;
        int elements = MOST_ELEMENTS;
        for (Object each : all) {
            add(type, each, ahead);
            if (--places == 0 || (each != null && --elements == 0)) {
                return;
            }
        }
    }
}
