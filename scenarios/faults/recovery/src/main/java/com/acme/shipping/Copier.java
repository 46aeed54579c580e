package com.acme.shipping;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.function.BiConsumer;

/** Copies every instance field, as cloning libraries do, including the fields that the weaver has added. */
final class Copier {
    static final BiConsumer<Object, Object> ALL_FIELDS = Copier::copy;

    private Copier() {}

    private static void copy(Object from, Object to) {
        try {
            for (Class<?> level = from.getClass(); level != null; level = level.getSuperclass()) {
                for (Field each : level.getDeclaredFields()) {
                    if (!Modifier.isStatic(each.getModifiers())) {
                        each.setAccessible(true);
                        each.set(to, each.get(from));
                    }
                }
            }
        } catch (IllegalAccessException failure) {
            throw new IllegalStateException(failure);
        }
    }
}
