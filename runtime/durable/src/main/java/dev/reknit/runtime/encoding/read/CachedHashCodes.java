package dev.reknit.runtime.encoding.read;

import dev.reknit.runtime.OpenPackages;
import dev.reknit.runtime.encoding.types.AfterRecoveryStep;
import dev.reknit.runtime.encoding.types.FieldsSerializer;
import dev.reknit.runtime.internal.ClassCache;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Clears the hash codes that recovered objects may have cached before all their fields were loaded. Any unsaved,
 * non-final integer field may be such a cache. Thread-safe.
 */
final class CachedHashCodes {
    private static final ClassValue<List<Field>> FIELDS = new ClassCache<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
            List<Field> candidates = new ArrayList<>();
            for (Field field : AfterRecoveryStep.fieldsOf(type).beforeEachClass(OpenPackages::share)) {
                if (isMutableInteger(field) && FieldsSerializer.isDropped(field, type)) {
                    field.setAccessible(true);
                    candidates.add(field);
                }
            }
            return candidates;
        }
    };

    private CachedHashCodes() {}

    /** Resets the unsaved integer fields, which may cache a hash code. Returns whether any of them was set. */
    static boolean clear(Object object) {
        boolean any = false;
        try {
            for (Field each : FIELDS.get(object.getClass())) {
                Integer empty = each.getType() == int.class ? Integer.valueOf(0) : null;
                any |= !Objects.equals(each.get(object), empty);
                each.set(object, empty);
            }
        } catch (IllegalAccessException impossible) {
            throw new AssertionError(impossible);
        }
        return any;
    }

    private static boolean isMutableInteger(Field field) {
        return (field.getModifiers() & (Modifier.STATIC | Modifier.FINAL)) == 0
                && !field.isSynthetic()
                && (field.getType() == int.class || field.getType() == Integer.class);
    }
}
