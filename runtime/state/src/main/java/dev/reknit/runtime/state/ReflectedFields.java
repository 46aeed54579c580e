package dev.reknit.runtime.state;

import java.lang.reflect.Field;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The values of fields that reflection may write, final ones included. Writes only fields that differ, so it needs the
 * permission to change a final field only where the application has done so.
 */
final class ReflectedFields extends Codec<Object, @Nullable Object[]> {
    private final Field[] fields;

    /** Takes fields that were made accessible. */
    ReflectedFields(List<Field> fields) {
        this.fields = fields.toArray(Field[]::new);
    }

    @Override
    @Nullable
    Object[] read(Object object) throws IllegalAccessException {
        @Nullable Object[] values = new @Nullable Object[fields.length];
        for (int i = 0; i < fields.length; i++) {
            values[i] = fields[i].get(object);
        }
        return values;
    }

    @Override
    boolean holds(Object object, @Nullable Object[] saved, boolean written) throws IllegalAccessException {
        for (int i = 0; i < fields.length; i++) {
            if (differs(fields[i], object, saved[i])) {
                return false;
            }
        }
        return true;
    }

    @Override
    void write(Object object, @Nullable Object[] saved) throws IllegalAccessException {
        for (int i = 0; i < fields.length; i++) {
            if (differs(fields[i], object, saved[i])) {
                fields[i].set(object, saved[i]);
            }
        }
    }

    private static boolean differs(Field field, Object object, @Nullable Object saved) throws IllegalAccessException {
        Object now = field.get(object);
        return field.getType().isPrimitive() ? !Objects.equals(now, saved) : now != saved;
    }

    @Override
    void references(@Nullable Object[] saved, References to) {
        for (int i = 0; i < fields.length; i++) {
            if (!fields[i].getType().isPrimitive()) {
                to.field(saved[i], fields[i].getName());
            }
        }
    }
}
