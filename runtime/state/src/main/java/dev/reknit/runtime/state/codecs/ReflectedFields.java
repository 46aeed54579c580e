package dev.reknit.runtime.state.codecs;

import java.lang.reflect.Field;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The codec for fields that reflection may write, including final fields. It writes only fields that differ from their
 * saved values, so it needs permission to change a final field only if the application has changed that field.
 */
public final class ReflectedFields extends Codec<Object, @Nullable Object[]> {
    private final Field[] fields;

    /** Creates a codec for the given fields, which must already be accessible. */
    ReflectedFields(List<Field> fields) {
        this.fields = fields.toArray(Field[]::new);
    }

    @Override
    public @Nullable Object[] read(Object object) throws IllegalAccessException {
        @Nullable Object[] values = new @Nullable Object[fields.length];
        for (int i = 0; i < fields.length; i++) {
            values[i] = fields[i].get(object);
        }
        return values;
    }

    /** Returns whether all fields still have their saved values. */
    @Override
    boolean holds(Object object, @Nullable Object[] saved, boolean wasRestored) throws IllegalAccessException {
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
    public void references(@Nullable Object[] saved, References to) {
        for (int i = 0; i < fields.length; i++) {
            if (!fields[i].getType().isPrimitive()) {
                to.field(saved[i], fields[i].getName());
            }
        }
    }
}
