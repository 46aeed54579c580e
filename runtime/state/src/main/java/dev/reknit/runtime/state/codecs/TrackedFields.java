package dev.reknit.runtime.state.codecs;

import dev.reknit.runtime.OpenPackages;
import dev.reknit.runtime.internal.ClassCache;
import java.lang.reflect.Field;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Describes which fields of one class woven code logs. The weaver lists the exceptions in two constants of the class:
 * the fields that are not logged, because code outside the class may write them, and the fields that are logged, except
 * in subclasses that the weaver has not seen.
 *
 * @param woven whether the class logs any fields
 * @param copied the names of the fields that are not logged, and so must be copied for a rollback
 * @param near the names of the logged fields that subclasses may write
 */
public record TrackedFields(boolean woven, Set<String> copied, Set<String> near) {
    /** The name of the constant that lists the copied fields, separated by commas. Every tracked class has it. */
    static final String COPIED = "reknit$copied";

    /** The name of the constant that lists the fields that subclasses may write. It is absent if there are none. */
    static final String NEAR = "reknit$near";

    private static final TrackedFields NONE = new TrackedFields(false, Set.of(), Set.of());

    private static final ClassValue<TrackedFields> OF = new ClassCache<>() {
        @Override
        protected TrackedFields computeValue(Class<?> type) {
            return find(type);
        }
    };

    /** Returns the description of a class, excluding its superclasses. */
    public static TrackedFields of(Class<?> type) {
        return OF.get(type);
    }

    private static TrackedFields find(Class<?> type) {
        OpenPackages.share(type);
        try {
            Set<String> copied = names(type, COPIED);
            return copied == null
                    ? NONE
                    : new TrackedFields(true, copied, Objects.requireNonNullElse(names(type, NEAR), Set.of()));
        } catch (ReflectiveOperationException | RuntimeException closed) {
            return NONE;
        }
    }

    private static @Nullable Set<String> names(Class<?> type, String constant) throws ReflectiveOperationException {
        Field field;
        try {
            field = type.getDeclaredField(constant);
        } catch (NoSuchFieldException none) {
            return null;
        }
        field.setAccessible(true);
        String names = (String) field.get(null);
        return names == null || names.isEmpty() ? Set.of() : Set.of(names.split(","));
    }

    /** Returns whether the class is woven, and logs all of its state fields. */
    public boolean all() {
        return woven && copied.isEmpty();
    }

    /** Returns whether code without barriers may use a field, whether or not that is state. */
    public boolean isOpen(Field field) {
        return !woven || copied.contains(field.getName());
    }

    /**
     * Returns whether changes of a field are logged.
     *
     * @param hasUnwovenSubclass whether the object is an instance of an unwoven subclass
     */
    public boolean logs(Field field, boolean hasUnwovenSubclass) {
        return !isOpen(field)
                && !(hasUnwovenSubclass && near.contains(field.getName()))
                && FollowedFields.isStateOf(field.getDeclaringClass(), field);
    }
}
