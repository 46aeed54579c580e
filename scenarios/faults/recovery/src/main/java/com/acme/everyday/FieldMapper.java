package com.acme.everyday;

import java.lang.reflect.Field;
import java.util.function.BiConsumer;
import java.util.function.IntConsumer;

/** Writes a field by reflection, as a library does. It is not woven. */
final class FieldMapper implements BiConsumer<Object, String> {
    @Override
    public void accept(Object target, String value) {
        try {
            Field field = target.getClass().getDeclaredField("name");
            field.setAccessible(true);
            field.set(target, value);
        } catch (ReflectiveOperationException broken) {
            throw new IllegalArgumentException(broken);
        }
    }

    /** Returns code that keeps an array, and writes to it later. */
    static IntConsumer counterOf(int[] counts) {
        return each -> counts[each]++;
    }
}
