package dev.reknit.runtime.encoding.types;

import dev.reknit.runtime.OpenPackages;
import dev.reknit.runtime.encoding.StateReadException;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Runs the initializer of a field without a constructor, through the static method into which the weaver has copied it.
 * Recovery needs this for a field that was added after the object was saved, and for a comparator or clock that was
 * saved by the name of its field. Thread-safe.
 */
final class FieldInitializers {
    /**
     * The name prefix of the static method that evaluates a field's initializer. The name of the field follows the
     * prefix.
     */
    private static final String INITIAL = "reknit$initial$";

    private static final Initializers OF_FINAL_FIELDS = new Initializers(INITIAL);

    /** The initializers of non-final fields, whose values a constructor may overwrite. */
    private static final Initializers OF_NON_FINAL_FIELDS = new Initializers("reknit$default$");

    private static final class Initializers extends ClassValue<Map<String, Method>> {
        private final String prefix;

        Initializers(String prefix) {
            this.prefix = prefix;
        }

        @Override
        protected Map<String, Method> computeValue(Class<?> type) {
            Map<String, Method> methods = new HashMap<>();
            OpenPackages.share(type);
            for (Method each : type.getDeclaredMethods()) {
                if (each.getName().startsWith(prefix) && each.trySetAccessible()) {
                    methods.put(each.getName().substring(prefix.length()), each);
                }
            }
            return methods;
        }
    }

    private FieldInitializers() {}

    /** Sets a field to the value of its initializer, if that {@linkplain #canInitialize can run alone}. */
    static void initialize(Field field, Object holder) {
        if (canInitialize(field)) {
            Instances.set(field, holder, evaluate(initializers(field), field.getDeclaringClass(), field.getName()));
        }
    }

    /** Returns whether a field has an initializer that needs neither its object nor an argument. */
    static boolean canInitialize(Field field) {
        return Saveable.class.isAssignableFrom(field.getDeclaringClass())
                && initializers(field).get(field.getDeclaringClass()).containsKey(field.getName());
    }

    /** Returns whether the weaver has copied the initializer of a final field. */
    static boolean hasFinal(Class<?> owner, String field) {
        return OF_FINAL_FIELDS.get(owner).containsKey(field);
    }

    static @Nullable Object evaluateFinal(Class<?> owner, String field) {
        return evaluate(OF_FINAL_FIELDS, owner, field);
    }

    private static Initializers initializers(Field field) {
        return Modifier.isFinal(field.getModifiers()) ? OF_FINAL_FIELDS : OF_NON_FINAL_FIELDS;
    }

    private static @Nullable Object evaluate(Initializers methods, Class<?> owner, String field) {
        try {
            Object value = Objects.requireNonNull(methods.get(owner).get(field)).invoke(null);
            // As a woven constructor does, name the comparators and clocks, and make a lock object saveable.
            if (!ComparatorSearch.all(value).isEmpty()) {
                ConstructorValues.assigned(value, owner, field);
            }
            return value != null && value.getClass() == Object.class ? new SaveableLock() : value;
        } catch (ReflectiveOperationException failure) {
            Throwable cause = Objects.requireNonNullElse(failure.getCause(), failure);
            throw new StateReadException(
                    "The initializer of " + owner.getName() + '.' + field + " throws " + cause, cause);
        }
    }
}
