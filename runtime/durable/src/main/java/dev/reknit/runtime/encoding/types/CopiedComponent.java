package dev.reknit.runtime.encoding.types;

import dev.reknit.runtime.encoding.StateReadException;
import java.lang.reflect.Field;
import java.util.Collection;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A collection that a record's constructor has copied. If its elements refer back to the record, they were still
 * missing when the copy was made.
 *
 * @param size the size of the constructor's argument, {@code given}, at that time; -1 if it is not a collection
 * @hidden Internal; not part of the API.
 */
public record CopiedComponent(
        Field component, @Nullable Object given, @Nullable Object copy, int size) {
    public CopiedComponent(Field component, @Nullable Object given, @Nullable Object copy) {
        this(component, given, copy, sizeOf(given));
    }

    private static int sizeOf(@Nullable Object any) {
        return any instanceof Map<?, ?> map ? map.size() : any instanceof Collection<?> all ? all.size() : -1;
    }

    /**
     * Refills the copy if elements were added to the original later.
     *
     * @throws StateReadException if the copy is unmodifiable
     */
    @SuppressWarnings("unchecked") // The copy has the same element types as the original.
    public void complete() {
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
