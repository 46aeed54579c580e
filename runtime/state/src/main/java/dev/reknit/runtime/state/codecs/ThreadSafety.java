package dev.reknit.runtime.state.codecs;

import dev.reknit.runtime.OpenPackages;
import dev.reknit.runtime.internal.ClassCache;
import dev.reknit.runtime.internal.ClassCode;
import dev.reknit.runtime.internal.ClassFields;
import dev.reknit.runtime.state.CapturableTypes;
import java.io.IOException;
import java.io.Serializable;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.TypeVariable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes the objects of libraries that are written for several threads. Such an object has a lock, a synchronized
 * instance method or block, a volatile field or an ordered write; or its final fields lead to such an object, or to a
 * concurrent class of the JDK. Only final fields count, so that the answer for an object never changes. Thread-safe.
 */
public final class ThreadSafety {
    /** Limits the search along final fields, which may form a cycle or a long list. */
    private static final int MAX_DEPTH = 5;

    private static final Traits PLAIN = new Traits(false, List.of());
    private static final Traits SYNCHRONIZED = new Traits(true, List.of());

    private static final ClassValue<Traits> TRAITS = new ClassCache<>() {
        @Override
        protected Traits computeValue(Class<?> type) {
            try {
                return examine(type);
            } catch (LinkageError missing) {
                return PLAIN; // A call that copies the object reports the missing class.
            }
        }
    };

    private static final ClassValue<Boolean> IS_METER = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return CapturableTypes.isMeter(type.getName())
                    || (type.getSuperclass() != null && get(type.getSuperclass()))
                    || Arrays.stream(type.getInterfaces()).anyMatch(this::get);
        }
    };

    private static final ClassValue<Boolean> IS_GENERIC = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return type.getTypeParameters().length > 0 || (type.getSuperclass() != null && get(type.getSuperclass()));
        }
    };

    private record Traits(boolean synchronizes, List<Field> finalFields) {}

    private ThreadSafety() {}

    /** Returns whether an object of a library is written for several threads. */
    public static boolean isThreadSafe(Object object) {
        return leadsToLock(object, null, MAX_DEPTH);
    }

    /** Returns whether a library's class itself synchronizes, whatever its fields hold. */
    public static boolean synchronizes(Class<?> type) {
        return TRAITS.get(type).synchronizes;
    }

    /** Returns whether a class is generic or extends a generic one, and so may hold the application's values. */
    public static boolean isGeneric(Class<?> type) {
        return IS_GENERIC.get(type);
    }

    /** Returns whether a class is a meter or a registry of meters. */
    public static boolean isMeter(Class<?> type) {
        return IS_METER.get(type);
    }

    private static boolean leadsToLock(Object object, @Nullable Object holder, int depth) {
        Traits traits = TRAITS.get(object.getClass());
        for (int i = 0; depth > 0 && i < traits.finalFields.size(); i++) {
            Object value = Libraries.valueOf(traits.finalFields.get(i), object);
            if (value != null && value != holder && leadsToLock(value, object, depth - 1)) {
                return true;
            }
        }
        return traits.synchronizes;
    }

    private static Traits examine(Class<?> type) {
        if (type.isArray() || Enum.class.isAssignableFrom(type)) {
            return PLAIN;
        } else if (TypeRules.isJdk(type)) {
            String name = type.getName();
            return name.startsWith("java.util.concurrent.") || name.startsWith("java.util.Collections$Synchronized")
                    ? SYNCHRONIZED
                    : PLAIN;
        } else if (type.isInterface() || !Libraries.hasLibraryState(type) || TypeRules.find(type) != null) {
            return PLAIN;
        }
        Traits inherited = TRAITS.get(type.getSuperclass());
        if (inherited.synchronizes || !Libraries.isLibrary(type)) {
            return inherited;
        }
        OpenPackages.share(type);
        List<Field> finalFields = new ArrayList<>(inherited.finalFields);
        for (Field each : ClassFields.declaredBy(type)) {
            if (FollowedFields.isState(each) && isSynchronizing(each)) {
                return SYNCHRONIZED;
            }
            // A field whose type is a variable holds the contents of a container, and not its implementation.
            if (Modifier.isFinal(each.getModifiers())
                    && FollowedFields.isStateOf(type, each)
                    && !each.getType().isPrimitive()
                    && !(each.getGenericType() instanceof TypeVariable<?>)
                    && each.trySetAccessible()) {
                finalFields.add(each);
            }
        }
        return hasSynchronizingCode(type) ? SYNCHRONIZED : new Traits(false, List.copyOf(finalFields));
    }

    /** Serializable data and Guava's graphs use volatile fields for values that they compute at their first use. */
    private static boolean isSynchronizing(Field field) {
        return field.getType().getPackageName().equals("java.util.concurrent.locks")
                || (Modifier.isVolatile(field.getModifiers())
                        && !Serializable.class.isAssignableFrom(field.getDeclaringClass())
                        && !field.getDeclaringClass().getPackageName().equals("com.google.common.graph"));
    }

    private static boolean hasSynchronizingCode(Class<?> type) {
        try {
            return ClassCode.synchronizes(type);
        } catch (IOException noClassFile) { // As in a native image.
            return Arrays.stream(type.getDeclaredMethods())
                    .anyMatch(each ->
                            Modifier.isSynchronized(each.getModifiers()) && !Modifier.isStatic(each.getModifiers()));
        }
    }
}
