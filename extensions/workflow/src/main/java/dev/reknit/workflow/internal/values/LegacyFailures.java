package dev.reknit.workflow.internal.values;

import dev.reknit.runtime.GuardedMethod;
import dev.reknit.workflow.StepFailedException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Rebuilds the exceptions that release a733de17 recorded as class, message, cause and fields. Tries constructors
 * exactly as that release did, because a replay must take the branch that the first execution took.
 */
final class LegacyFailures {
    private LegacyFailures() {}

    /** Rebuilds an exception from its class name, message, cause and encoded fields, in that order. */
    static Throwable rebuild(Object[] parts, Values values) {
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
                    if (made != null && Objects.equals(FailureReport.rawMessage(made), message)) {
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
            for (Field each : Failures.fields(made.getClass())) {
                if (fields.containsKey(each.getName())) {
                    each.set(made, fields.get(each.getName()));
                }
            }
            return cause != null && made.getCause() == null ? made.initCause(cause) : made;
        } catch (ReflectiveOperationException | RuntimeException unsuitable) {
            return null;
        }
    }

    /** Removes and returns the first candidate of a type; the zero value of that type if there is none. */
    private static @Nullable Object take(Class<?> type, List<@Nullable Object> candidates) {
        for (int i = 0; i < candidates.size(); i++) {
            if (GuardedMethod.boxed(type).isInstance(candidates.get(i))) {
                return candidates.remove(i);
            }
        }
        return Failures.zero(type);
    }
}
