package dev.reknit.runtime.durable.changes;

import java.lang.ref.WeakReference;
import java.lang.reflect.Field;
import java.util.Objects;

/** Writes fields by reflection, as a library does, without the knowledge of their classes. */
final class Reflecting {
    /** Passes an object without using an argument. */
    static final ThreadLocal<Object> TARGET = new ThreadLocal<>();

    private Reflecting() {}

    static void addToTarget(int amount) throws ReflectiveOperationException {
        addUnseen(TARGET.get(), amount);
        TARGET.remove();
    }

    static void add(Object object, int amount) throws ReflectiveOperationException {
        Field field = total(object);
        field.setInt(object, field.getInt(object) + amount);
    }

    /** The same, but invisible to the weaver. */
    static void addUnseen(Object object, int amount) throws ReflectiveOperationException {
        Field field = total(object);
        Field.class.getMethod("setInt", Object.class, int.class).invoke(field, object, field.getInt(object) + amount);
    }

    private static Field total(Object object) throws NoSuchFieldException {
        Field field = object.getClass().getDeclaredField("total");
        field.setAccessible(true);
        return field;
    }

    /** No barrier follows a weak reference. */
    static void addBehind(WeakReference<?> target, int amount) throws ReflectiveOperationException {
        addUnseen(Objects.requireNonNull(target.get()), amount);
    }
}
