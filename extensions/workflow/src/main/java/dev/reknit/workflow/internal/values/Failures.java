package dev.reknit.workflow.internal.values;

import dev.reknit.runtime.OpenPackages;
import dev.reknit.runtime.internal.ClassFields;
import dev.reknit.workflow.internal.SerializedFailure;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Records exceptions with their class and state. A payload is a {@link FailureReport}, followed by the tree of a
 * {@link FailureWriter}. Also has the helpers for reflection that this module shares.
 */
public final class Failures {
    private Failures() {}

    public static byte[] encode(Throwable failure, Values values) {
        FailureWriter writer = new FailureWriter(values);
        byte[] tree = Values.PLAIN.encode(writer.tree(failure));
        return FailureReport.of(failure, /* withTrace= */ true).encode(tree, writer.omitted());
    }

    /**
     * Restores an exception, in the format of any release.
     *
     * @param owner the class of the step or workflow
     * @throws UncheckedIOException if its classes are missing or have changed incompatibly
     */
    public static Throwable decode(byte[] bytes, int from, Values values, @Nullable Class<?> owner) {
        Object[] parts = values.decodeArray(bytes, from);
        byte[] tree = FailureReport.tree(parts);
        try {
            if (tree != null) {
                return new FailureReader(values, owner).read(Values.PLAIN.decodeArray(tree, 0));
            }
            byte[] serialized = FailureReport.serialized(parts);
            return serialized == null
                    ? LegacyFailures.rebuild(parts, values)
                    : SerializedFailure.read(serialized, values);
        } catch (IOException | ReflectiveOperationException | RuntimeException | LinkageError changed) {
            throw new UncheckedIOException(changed.toString(), new IOException(changed));
        }
    }

    /** Returns the accessible instance fields of a class and its superclasses outside of the JDK. */
    static List<Field> fields(Class<?> type) {
        return fields(type, each -> !Modifier.isTransient(each.getModifiers()) && !each.isSynthetic());
    }

    /** Returns the accessible instance fields of a class and its superclasses that match a filter. */
    static List<Field> fields(Class<?> type, Predicate<Field> filter) {
        List<Field> fields = new ArrayList<>();
        for (Field field : ClassFields.of(type, each -> !each.getName().startsWith("java."))
                .beforeEachClass(OpenPackages::share)) {
            if (!Modifier.isStatic(field.getModifiers()) && filter.test(field) && field.trySetAccessible()) {

                fields.add(field);
            }
        }
        return fields;
    }

    /** Returns the default value of a type: null, zero or false. */
    public static @Nullable Object zero(Class<?> type) {
        return type == void.class ? null : Array.get(Array.newInstance(type, 1), 0);
    }
}
