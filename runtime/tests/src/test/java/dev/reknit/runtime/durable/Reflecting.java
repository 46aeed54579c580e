package dev.reknit.runtime.durable;

import java.lang.reflect.Field;

/** Writes as a library does: the classes that it writes to know nothing of it. */
final class Reflecting {
    private Reflecting() {}

    static void add(Object object, int amount) throws ReflectiveOperationException {
        Field field = object.getClass().getDeclaredField("total");
        field.setAccessible(true);
        field.setInt(object, field.getInt(object) + amount);
    }
}
