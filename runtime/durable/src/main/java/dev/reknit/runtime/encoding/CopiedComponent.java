package dev.reknit.runtime.encoding;

import java.lang.reflect.Field;
import java.util.Collection;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A collection of which the constructor of a record has kept a copy. If its elements need the record to be made, it had none of them then.
 *
 * @param size of what the constructor was given, at that time; -1 if that is no collection
 */
record CopiedComponent(
        Field component, @Nullable Object given, @Nullable Object copy, int size) {
    CopiedComponent(Field component, @Nullable Object given, @Nullable Object copy) {
        this(component, given, copy, sizeOf(given));
    }

    private static int sizeOf(@Nullable Object any) {
        return any instanceof Map<?, ?> map ? map.size() : any instanceof Collection<?> all ? all.size() : -1;
    }

    /**
     * Gives the copy what has come later.
     *
     * @throws StateReadException if it does not take that
     */
    @SuppressWarnings("unchecked") // It is a copy.
    void complete() {
        if (sizeOf(given) == size) {
            return;
        }
        try {
            if (given instanceof Map<?, ?> all && copy instanceof Map<?, ?> into) {
                into.clear();
                ((Map<Object, Object>) into).putAll(all);
            } else if (given instanceof Collection<?> all && copy instanceof Collection<?> into) {
                into.clear();
                ((Collection<Object>) into).addAll(all);
            } else {
                throw refusal();
            }
        } catch (UnsupportedOperationException fixed) {
            throw refusal();
        }
    }

    private StateReadException refusal() {
        return new StateReadException("The elements of " + component
                + " refer back to the record, and its constructor copies them. Let it keep its argument without"
                + " copying.");
    }
}
