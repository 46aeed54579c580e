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

    // ---- copies that allocate nothing: each field has the same index in an array of references and one of numbers

    public int count() {
        return fields.length;
    }

    /** Copies the fields of an object to the elements from an offset on. */
    public void copyTo(Object object, @Nullable Object[] references, long[] numbers, int offset) {
        try {
            for (int i = 0; i < fields.length; i++) {
                if (fields[i].getType().isPrimitive()) {
                    numbers[offset + i] = bitsOf(fields[i], object);
                } else {
                    references[offset + i] = fields[i].get(object);
                }
            }
        } catch (IllegalAccessException impossible) {
            throw new AssertionError(impossible);
        }
    }

    /** Returns whether a field of an object has changed since {@link #copyTo}. */
    public boolean differsFrom(Object object, @Nullable Object[] references, long[] numbers, int offset) {
        try {
            for (int i = 0; i < fields.length; i++) {
                if (fields[i].getType().isPrimitive()
                        ? numbers[offset + i] != bitsOf(fields[i], object)
                        : references[offset + i] != fields[i].get(object)) {
                    return true;
                }
            }
            return false;
        } catch (IllegalAccessException impossible) {
            throw new AssertionError(impossible);
        }
    }

    /** Returns the values that {@link #copyTo} has copied, as {@link #read} would have returned them. */
    public @Nullable Object[] valuesIn(@Nullable Object[] references, long[] numbers, int offset) {
        @Nullable Object[] values = new @Nullable Object[fields.length];
        for (int i = 0; i < fields.length; i++) {
            Class<?> type = fields[i].getType();
            values[i] = type.isPrimitive() ? box(type, numbers[offset + i]) : references[offset + i];
        }
        return values;
    }

    private static long bitsOf(Field field, Object object) throws IllegalAccessException {
        Class<?> type = field.getType();
        if (type == boolean.class) {
            return field.getBoolean(object) ? 1 : 0;
        }
        return type == double.class || type == float.class
                ? Double.doubleToLongBits(field.getDouble(object))
                : field.getLong(object);
    }

    private static Object box(Class<?> type, long bits) {
        return switch (type.getName()) {
            case "boolean" -> bits != 0;
            case "byte" -> (byte) bits;
            case "short" -> (short) bits;
            case "char" -> (char) bits;
            case "int" -> (int) bits;
            case "float" -> (float) Double.longBitsToDouble(bits);
            case "double" -> Double.longBitsToDouble(bits);
            default -> bits;
        };
    }
}
