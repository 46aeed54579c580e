package dev.reknit.workflow.internal.values;

import dev.reknit.runtime.encoding.types.Instances;
import java.io.ByteArrayOutputStream;
import java.io.Externalizable;
import java.io.IOException;
import java.io.ObjectStreamClass;
import java.io.ObjectStreamField;
import java.io.StreamCorruptedException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Reads and sets the private fields that an exception inherits from the JDK, such as its message or SQL state. Java
 * serialization is the only access to them: {@link FieldCapturingStream} serializes an exception to read them, and
 * {@link FieldInjectingStream} deserializes a hand-built stream to set them. If a class does not take part in this,
 * both directions fall back to the message, cause, stack trace and suppressed exceptions, which the public API offers.
 *
 * <p>Each stream has a single object, and exists only in memory, so stored bytes never select a class to deserialize.
 */
public final class JdkFields {
    /** The name of the field that has the message of a constructor. */
    static final String MESSAGE = "Throwable.detailMessage";

    /** The name of the field that has the cause. It is absent while {@code initCause} may still be called. */
    static final String CAUSE = "Throwable.cause";

    static final String TRACE = "Throwable.stackTrace";
    static final String SUPPRESSED = "Throwable.suppressedExceptions";

    private JdkFields() {}

    /** Returns whether a class belongs to the JDK. Its loader cannot show that, since the agent shares the JDK's. */
    public static boolean isPlatform(Class<?> type) {
        String module = Objects.toString(type.getModule().getName(), "");
        return module.startsWith("java.") || module.startsWith("jdk.");
    }

    /** Returns an exception's <em>levels</em>: the JDK's classes in its hierarchy, from {@link Throwable} down. */
    static List<ObjectStreamClass> levels(Class<?> type) {
        List<ObjectStreamClass> levels = new ArrayList<>();
        for (Class<?> each = type; each != null && each != Object.class; each = each.getSuperclass()) {
            if (isPlatform(each)) {
                levels.add(0, ObjectStreamClass.lookup(each));
            }
        }
        return levels;
    }

    /** Returns the name of a field in the form {@code Class.field}. */
    static String name(ObjectStreamClass level, ObjectStreamField field) {
        return level.forClass().getSimpleName() + "." + field.getName();
    }

    /** Returns the values by {@code Class.field}. Omits the fields of a class that refuses serialization. */
    static Map<String, @Nullable Object> of(Throwable failure) {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        try {
            if (failure instanceof Externalizable) {
                throw new StreamCorruptedException("the class writes no fields");
            }
            FieldCapturingStream capture = new FieldCapturingStream(failure, new ByteArrayOutputStream());
            for (ObjectStreamClass level : levels(failure.getClass())) {
                for (ObjectStreamField each : level.getFields()) {
                    Object value = capture.next(each.getTypeCode());
                    if (value != failure) { // Throwable stores an unset cause as a reference to itself.
                        fields.put(name(level, each), value);
                    }
                }
                capture.endLevel(level);
            }
        } catch (IOException ownFormat) {
            fields.putIfAbsent(MESSAGE, FailureReport.message(failure));
            fields.putIfAbsent(CAUSE, failure.getCause());
            fields.putIfAbsent(TRACE, failure.getStackTrace());
            fields.putIfAbsent(SUPPRESSED, List.of(failure.getSuppressed()));
        }
        return fields;
    }

    /**
     * Creates an exception whose other fields are null, 0 or false. No constructor runs, and no {@code readObject} outside
     * of the JDK, which would see those fields. The result of a {@code readResolve} is ignored.
     */
    static Throwable create(Class<? extends Throwable> type, Map<String, @Nullable Object> fields)
            throws ReflectiveOperationException, IOException {
        List<Object> references = new ArrayList<>();
        FieldInjectingStream input =
                new FieldInjectingStream(type, FieldInjectingStream.build(type, fields, references), references);
        try {
            input.readObject();
        } catch (IOException | RuntimeException stopped) {
            // Without an instance, the class is externalizable, or a class of the JDK refuses deserialization.
        }
        if (input.exception != null) {
            return input.exception;
        }
        return createByPublicApi(type, fields);
    }

    private static Throwable createByPublicApi(Class<? extends Throwable> type, Map<String, @Nullable Object> fields)
            throws ReflectiveOperationException {
        Throwable exception =
                (Throwable) Instances.allocator(type, Throwable.class.getConstructor(String.class, Throwable.class))
                        .newInstance(fields.get(MESSAGE), fields.get(CAUSE));
        if (fields.get(TRACE) instanceof StackTraceElement[] trace) {
            exception.setStackTrace(trace);
        }
        if (fields.get(SUPPRESSED) instanceof List<?> suppressed) {
            suppressed.forEach(each -> exception.addSuppressed((Throwable) each));
        }
        return exception;
    }
}
