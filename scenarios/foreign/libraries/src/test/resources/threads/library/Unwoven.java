package org.library;

import java.lang.reflect.Field;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicInteger;

/** Writes that no barrier sees. */
public final class Unwoven {
    public static void add(AtomicInteger counter, Queue<Integer> queue) {
        queue.add(counter.incrementAndGet());
    }

    public static void run(Runnable task) {
        task.run();
    }

    public static Object get(Object target, String name) throws ReflectiveOperationException {
        return field(target, name).get(target);
    }

    public static void set(Object target, String name, Object value) throws ReflectiveOperationException {
        field(target, name).set(target, value);
    }

    public static Field field(Object target, String name) throws ReflectiveOperationException {
        Field field = target.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }
}
