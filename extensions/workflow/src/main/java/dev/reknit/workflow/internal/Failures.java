package dev.reknit.workflow.internal;

import dev.reknit.runtime.OpenPackages;
import dev.reknit.workflow.StepFailedException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.invoke.MethodType;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Records exceptions with their state. A payload is a {@link FailureReport}, followed by the {@link SerializedFailure}.
 * An exception that cannot be restored exactly is replaced by a {@link StepFailedException}, also as a cause.
 */
final class Failures {
    private static final int MAX_EXCEPTIONS = 32;

    private Failures() {}

    static byte[] encode(Throwable failure, Values values) {
        Map<Throwable, Throwable> substitutes = new IdentityHashMap<>();
        byte[] state;
        try {
            state = SerializedFailure.write(failure, substitutes, values);
        } catch (IOException partly) {
            state = substitute(failure, substitutes, values);
        }
        return FailureReport.of(failure, true).encode(state);
    }

    /**
     * Serializes an exception after replacing the exceptions of its chain that cannot be recorded. Causes are replaced
     * first, so that only the exceptions at fault lose their class.
     */
    private static byte[] substitute(Throwable failure, Map<Throwable, Throwable> substitutes, Values values) {
        substitutes.put(failure, failure);
        Throwable cause = failure.getCause();
        for (Throwable each : Stream.concat(Stream.ofNullable(cause), Stream.of(failure.getSuppressed()))
                .toList()) {
            if (!substitutes.containsKey(each) && substitutes.size() < MAX_EXCEPTIONS) {
                substitute(each, substitutes, values);
            }
        }
        try {
            return SerializedFailure.write(failure, substitutes, values);
        } catch (IOException problem) {
            for (Throwable kept : Arrays.asList(substitutes.get(cause), null)) {
                Throwable substitute = new StepFailedException(
                        failure.getClass().getName(),
                        FailureReport.message(failure),
                        String.valueOf(problem.getMessage()),
                        kept);
                substitute.setStackTrace(failure.getStackTrace());
                substitutes.put(failure, substitute);
                try {
                    return SerializedFailure.write(substitute, substitutes, values);
                } catch (IOException alsoWithItsCause) {
                    problem.addSuppressed(alsoWithItsCause);
                }
            }
            throw new UncheckedIOException(problem);
        }
    }

    /**
     * Restores an exception.
     *
     * @throws UncheckedIOException if its classes are missing or have changed incompatibly
     */
    static Throwable decode(byte[] bytes, int from, Values values) {
        Object[] parts = values.decodeArray(bytes, from);
        byte[] state = FailureReport.state(parts);
        if (state == null) {
            return LegacyFailures.rebuild(parts, values);
        }
        try {
            return SerializedFailure.read(state, values);
        } catch (IOException changed) {
            throw new UncheckedIOException(changed);
        }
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

    static Class<?> boxed(Class<?> type) {
        return MethodType.methodType(type).wrap().returnType();
    }

    static @Nullable Object zero(Class<?> type) {
        return type == void.class ? null : Array.get(Array.newInstance(type, 1), 0);
    }
}
