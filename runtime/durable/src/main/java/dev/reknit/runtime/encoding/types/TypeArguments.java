package dev.reknit.runtime.encoding.types;

import dev.reknit.runtime.OpenPackages;
import dev.reknit.runtime.encoding.StateReadException;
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
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Rejects objects of the application's generic classes that were saved with different type arguments than they are now
 * declared with, such as a {@code Box<Integer>} in a {@code Box<Long>} field. A changed declaration affects all its
 * values alike, so only a few values near the field are checked.
 *
 * <p>{@link #of(Class)} selects the fields once for each class. A check then walks breadth first from the value of a
 * field, and pairs each object with its declared type. For the field above, it binds {@code T} to {@code Long}, and
 * finds an {@code Integer} in the box's field of type {@code T}. Only a value of a final JDK class counts as a
 * mismatch. There are two modes:
 *
 * <ul>
 *   <li>{@code check} throws if the declared type is another final JDK class.
 *   <li>{@link #reporter} only reports a {@link Difference}, and does so if the declared type is outside the JDK.
 * </ul>
 *
 * @hidden Internal; not part of the API.
 */
public final class TypeArguments {
    /** The maximum number of objects whose fields or elements one check visits. */
    private static final int MAX_OBJECTS = 32;
    /** The maximum number of non-null elements visited in an array or collection. */
    private static final int MAX_ELEMENTS = 4;

    /** The maximum number of elements visited in an array or collection, most of which may be null. */
    private static final int MAX_VISITED = 1 << 10;

    /** The saved fields of a class whose types have arguments or are variables. */
    private static final ClassValue<List<Field>> GENERIC_FIELDS = new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
            List<Field> generic = new ArrayList<>();
            for (Field field : AfterRecoveryStep.fieldsOf(type).beforeEachClass(OpenPackages::share)) {
                if (AfterRecoveryStep.isSaved(field)
                        && !(field.getGenericType() instanceof Class)
                        && field.trySetAccessible()) {
                    generic.add(field);
                }
            }
            return List.copyOf(generic);
        }
    };

    /** An object whose parts are yet to be visited, with its declared type. */
    private record Declared(ResolvedType type, Object value) {}

    /** The field or parameter that messages name. */
    private final Variable variable;

    /** Receives the message for each mismatch, and whether the value is a key. Null in the mode that throws. */
    private final @Nullable BiConsumer<String, Boolean> onMismatch;

    private TypeArguments(Variable variable, @Nullable BiConsumer<String, Boolean> onMismatch) {
        this.onMismatch = onMismatch;
        this.variable = variable;
    }

    /** Returns the fields of a class that need this check, with their resolved types. */
    public static Map<Field, ResolvedType> of(Class<?> type) {
        return checkedFields(type, TypeArguments::isFinalOfPlatform);
    }

    /**
     * Checks the value of a field or parameter.
     *
     * @throws StateReadException if it has different type arguments
     */
    public static void check(Variable variable, ResolvedType declared, @Nullable Object value) {
        walk(new TypeArguments(variable, /* onMismatch= */ null), declared, value);
    }

    /** Returns a check that reports where an object has numbers or strings in place of the application's types. */
    public static Consumer<Object> reporter(Class<?> type, Consumer<Difference> to) {
        Map<Field, ResolvedType> fields = checkedFields(type, each -> !isOfPlatform(each));
        return object -> fields.forEach((field, declared) -> {
            String name = field.getDeclaringClass().getName() + '.' + field.getName();
            // Only a key fails the recovery check, since its entry is never found. Any other value may be a sentinel of
            // the container.
            BiConsumer<String, Boolean> onMismatch =
                    (text, isKey) -> to.accept(new Difference(Difference.Effect.UNREAD, name, text, isKey));
            walk(new TypeArguments(Variable.of(field), onMismatch), declared, Instances.get(field, object));
        });
    }

    // ---- selecting the fields

    /**
     * Returns the fields in whose types an application class has a type argument that {@code isChecked} accepts, with
     * their resolved types.
     */
    private static Map<Field, ResolvedType> checkedFields(Class<?> type, Predicate<Class<?>> isChecked) {
        List<Field> fields = GENERIC_FIELDS.get(type);
        if (fields.isEmpty()) {
            return Map.of();
        }
        Map<Type, ResolvedType> bound = ResolvedType.of(type, Map.of()).variablesOf(type);
        Map<Field, ResolvedType> checked = new LinkedHashMap<>();
        for (Field each : fields) {
            ResolvedType resolved = ResolvedType.of(each.getGenericType(), bound);
            // If the type uses a variable that a subclass binds, as in "class Totals extends Box<Long>", it is itself
            // an argument of an application class.
            boolean isInApplicationType = !resolved.equals(ResolvedType.of(each.getGenericType(), Map.of()));
            if (hasCheckedArgument(resolved, isInApplicationType, isChecked)) {
                checked.put(each, resolved);
            }
        }
        return checked;
    }

    /**
     * Returns whether a type has a type argument that can be checked here. Type arguments outside of application
     * classes are checked by {@link ElementTypes}.
     */
    private static boolean hasCheckedArgument(
            ResolvedType type, boolean isInApplicationType, Predicate<Class<?>> isChecked) {
        boolean argumentsAreInApplicationType = isInApplicationType || !isOfPlatform(type.raw());
        return (isInApplicationType && isChecked.test(type.raw()))
                || type.arguments().stream()
                        .anyMatch(each -> hasCheckedArgument(each, argumentsAreInApplicationType, isChecked));
    }

    private static boolean isOfPlatform(Class<?> type) {
        return type.getClassLoader() == null;
    }

    /**
     * Returns whether a type is a final JDK class. Only a mismatch between two such types is certain enough to throw,
     * since containers may store their own sentinels among the elements, and use {@code Object[]}.
     */
    private static boolean isFinalOfPlatform(Class<?> type) {
        return isOfPlatform(type) && !type.isArray() && Modifier.isFinal(type.getModifiers());
    }

    // ---- walking a value

    /** Visits a value and its parts breadth first, up to {@link #MAX_OBJECTS}. */
    private static void walk(TypeArguments checker, ResolvedType declared, @Nullable Object value) {
        Queue<Declared> pending = new ArrayDeque<>();
        checker.visit(declared, value, /* isKey= */ false, pending);
        try {
            for (int left = MAX_OBJECTS; left > 0 && !pending.isEmpty(); left--) {
                Declared next = pending.remove();
                checker.visitParts(next.type(), next.value(), pending);
            }
        } catch (IllegalAccessException impossible) {
            throw new AssertionError(impossible);
        }
    }

    /** Throws or reports if a value does not fit its type. Queues one that fits a type with arguments. */
    private void visit(ResolvedType type, @Nullable Object value, boolean isKey, Queue<Declared> pending) {
        if (value == null) {
            return;
        }
        if (type.raw().isInstance(value)) {
            if (!type.arguments().isEmpty()) {
                pending.add(new Declared(type, value));
            }
        } else if (isCheckedInThisMode(type.raw()) && isFinalOfPlatform(value.getClass())) {
            String text = "The saved state has a " + value.getClass().getName() + " within " + variable.name()
                    + ", which requires a " + type.raw().getName() + " now. " + variable.remedy();
            if (onMismatch == null) {
                throw new StateReadException(text);
            }
            onMismatch.accept(text, isKey);
        }
    }

    /**
     * Returns whether a declared type counts: a final JDK class when throwing, and one outside the JDK when reporting.
     */
    private boolean isCheckedInThisMode(Class<?> declared) {
        return onMismatch == null ? isFinalOfPlatform(declared) : !isOfPlatform(declared);
    }

    /** Visits the generic fields of an application object, or the contents of a JDK container. */
    private void visitParts(ResolvedType type, Object object, Queue<Declared> pending) throws IllegalAccessException {
        Object value = isOfPlatform(type.raw()) ? Serializers.withoutOverrides(object) : object;
        List<ResolvedType> arguments = type.argumentsAs(ElementTypes.container(value));
        if (!isOfPlatform(type.raw())) {
            Map<Type, ResolvedType> bound = type.variablesOf(value.getClass());
            for (Field each : GENERIC_FIELDS.get(value.getClass())) {
                visit(ResolvedType.of(each.getGenericType(), bound), each.get(value), /* isKey= */ false, pending);
            }
        } else if (arguments.isEmpty()) {
            return; // The declared type, such as Supplier, says nothing about the contents.
        } else if (value instanceof Map<?, ?> map && arguments.size() == 2) {
            visitSample(arguments.get(0), map.keySet(), pending);
            visitSample(arguments.get(1), map.values(), pending);
        } else if (value instanceof Collection<?> all) {
            visitSample(arguments.get(0), all, pending);
        } else if (value instanceof Object[] all) {
            visitSample(arguments.get(0), Arrays.asList(all), pending);
        } else if (value instanceof Optional<?> optional) {
            visit(arguments.get(0), optional.orElse(null), /* isKey= */ false, pending);
        } else if (value instanceof AtomicReference<?> reference) {
            visit(arguments.get(0), reference.get(), /* isKey= */ false, pending);
        }
    }

    private void visitSample(ResolvedType type, Collection<?> all, Queue<Declared> pending) {
        int visitsLeft = MAX_VISITED;
        int valuesLeft = MAX_ELEMENTS;
        for (Object each : all) {
            visit(type, each, /* isKey= */ all instanceof Set, pending);
            visitsLeft--;
            if (each != null) {
                valuesLeft--;
            }
            if (visitsLeft == 0 || valuesLeft == 0) {
                return;
            }
        }
    }
}
