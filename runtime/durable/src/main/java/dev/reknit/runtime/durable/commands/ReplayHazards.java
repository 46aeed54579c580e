package dev.reknit.runtime.durable.commands;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.event.Event;
import java.lang.reflect.Field;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Reports the replay problems of a class that was woven to journal changed values (effects), but whose calls are
 * journaled and replayed instead. This happens if its store is configured to be replicated, or if a subclass logs
 * calls. The weaver lists the problems in the class's marker field, one per line, prefixed with {@code E} for an error
 * or {@code W} for a warning. Thread-safe.
 */
public final class ReplayHazards {
    private static final String MARKER = "reknit$effects";

    private final Environment environment;

    private final ClassValue<AtomicBoolean> checked = new ClassValue<>() {
        @Override
        protected AtomicBoolean computeValue(Class<?> type) {
            return new AtomicBoolean();
        }
    };

    public ReplayHazards(Environment environment) {
        this.environment = environment;
    }

    /**
     * Checks a class before an object of it is recovered. Warnings are logged once.
     *
     * @throws IllegalStateException if its calls are logged and cannot be replayed
     */
    public void check(Class<?> type, boolean replicated) {
        if (checked.get(type).get()) {
            return;
        }
        if (replicated || hazards(type) == null) {
            for (Class<?> each = type; each != null; each = each.getSuperclass()) {
                Objects.requireNonNullElse(hazards(each), "").lines().forEach(line -> report(type, replicated, line));
            }
        }
        checked.get(type).set(true);
    }

    private void report(Class<?> type, boolean replicated, String line) {
        if (line.startsWith("E")) {
            throw new IllegalStateException(type.getName() + " logs calls"
                    + (replicated ? ", because its store is replicated" : "") + ", and one of them cannot be replayed: "
                    + line.substring(1));
        }
        environment.publish(new Event.AnnotationDoubtful(type.getClassLoader(), type.getName(), line.substring(1)));
    }

    /** Returns the lines of a class's own marker field; null if it has none, as when it was woven to log calls. */
    private static @Nullable String hazards(Class<?> type) {
        try {
            Field marker = type.getDeclaredField(MARKER);
            return marker.trySetAccessible() && marker.get(null) instanceof String lines ? lines : "";
        } catch (NoSuchFieldException | IllegalAccessException logsCalls) {
            return null;
        }
    }
}
