package dev.reknit.workflow.internal;

import dev.reknit.runtime.OpenPackages;
import dev.reknit.workflow.StepFailedException;
import java.lang.invoke.MethodType;
import java.lang.reflect.Array;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Encodes exceptions as class, message, cause and fields, and rebuilds them by their constructors. */
final class Failures {
    private static final int MAX_CAUSES = 8;
    private static final int MAX_MESSAGE = 16_384;

    private Failures() {}

    static byte[] encode(Throwable failure, Values values) {
        return values.encode(describe(failure, values, MAX_CAUSES));
    }

    static Throwable decode(byte[] bytes, int from, Values values) {
        return rebuild(values.decodeArray(bytes, from), values);
    }

    private static @Nullable Object[] describe(Throwable failure, Values values, int causes) {
        Map<String, byte[]> fields = new LinkedHashMap<>();
        for (Field each : fields(failure.getClass())) {
            try {
                byte[] value = values.encode(each.get(failure));
                if (value.length <= MAX_MESSAGE) {
                    fields.put(each.getName(), value);
                }
            } catch (IllegalAccessException | RuntimeException unsaveable) {
                // The field is empty in each execution.
            }
        }
        if (failure instanceof java.sql.SQLException sql) {
            fields.put("SQLState", values.encode(sql.getSQLState()));
            fields.put("vendorCode", values.encode(sql.getErrorCode()));
        }
        Throwable cause = failure.getCause();
        return new @Nullable Object[] {
            failure.getClass().getName(),
            message(failure),
            cause == null || causes == 0 ? null : describe(cause, values, causes - 1),
            fields
        };
    }

    private static @Nullable String message(Throwable failure) {
        String message = failure.getMessage();
        return message == null || message.length() <= MAX_MESSAGE ? message : message.substring(0, MAX_MESSAGE);
    }

    /** Returns the accessible instance fields of a class and its superclasses outside of the JDK. */
    static List<Field> fields(Class<?> type) {
        List<Field> fields = new ArrayList<>();
        for (Class<?> each = type; each != null && !each.getName().startsWith("java."); each = each.getSuperclass()) {
            OpenPackages.share(each);
            for (Field field : each.getDeclaredFields()) {
                if ((field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0
                        && !field.isSynthetic()
                        && field.trySetAccessible()) {
                    fields.add(field);
                }
            }
        }
        return fields;
    }

    private static Throwable rebuild(Object[] parts, Values values) {
        String name = (String) parts[0];
        String message = (String) parts[1];
        Throwable cause = parts[2] == null ? null : rebuild((Object[]) parts[2], values);
        if (name.equals(StepFailedException.class.getName())) {
            String[] original = message.split(": ", 2);
            return new StepFailedException(original[0], original[1], cause);
        }
        Throwable closest = null;
        try {
            Map<Object, @Nullable Object> fields = new LinkedHashMap<>();
            ((Map<?, ?>) parts[3]).forEach((field, bytes) -> fields.put(field, values.decode((byte[]) bytes, 0)));
            Constructor<?>[] constructors = Class.forName(name, false, values.loader)
                    .asSubclass(Throwable.class)
                    .getDeclaredConstructors();
            Arrays.sort(
                    constructors,
                    Comparator.<Constructor<?>>comparingInt(each -> -each.getParameterCount())
                            .thenComparing(Constructor::toString));
            for (Constructor<?> each : constructors) {
                for (boolean messageFirst : new boolean[] {true, false}) {
                    List<@Nullable Object> candidates = new ArrayList<>(fields.values());
                    candidates.add(messageFirst ? 0 : candidates.size(), message);
                    candidates.add(cause);
                    Throwable made = construct(each, candidates, fields, cause);
                    if (made != null && Objects.equals(message(made), message)) {
                        return made;
                    }
                    closest = closest == null ? made : closest;
                }
            }
        } catch (ClassNotFoundException | LinkageError | RuntimeException changed) {
            closest = null;
        }
        StepFailedException original = new StepFailedException(name, message, cause);
        if (closest == null) {
            return original;
        }
        closest.addSuppressed(original); // The class decides which handler runs, so it matters more than the message.
        return closest;
    }

    private static @Nullable Throwable construct(
            Constructor<?> constructor,
            List<@Nullable Object> candidates,
            Map<Object, @Nullable Object> fields,
            @Nullable Throwable cause) {
        try {
            constructor.setAccessible(true);
            Throwable made = (Throwable) constructor.newInstance(Stream.of(constructor.getParameterTypes())
                    .map(each -> take(each, candidates))
                    .toArray());
            for (Field each : fields(made.getClass())) {
                if (fields.containsKey(each.getName())) {
                    each.set(made, fields.get(each.getName()));
                }
            }
            return cause != null && made.getCause() == null ? made.initCause(cause) : made;
        } catch (ReflectiveOperationException | RuntimeException unsuitable) {
            return null;
        }
    }

    private static @Nullable Object take(Class<?> type, List<@Nullable Object> candidates) {
        for (int i = 0; i < candidates.size(); i++) {
            if (boxed(type).isInstance(candidates.get(i))) {
                return candidates.remove(i);
            }
        }
        return zero(type);
    }

    static Class<?> boxed(Class<?> type) {
        return MethodType.methodType(type).wrap().returnType();
    }

    static @Nullable Object zero(Class<?> type) {
        return type == void.class ? null : Array.get(Array.newInstance(type, 1), 0);
    }
}
