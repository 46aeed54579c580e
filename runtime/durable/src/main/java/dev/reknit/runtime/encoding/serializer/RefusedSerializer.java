package dev.reknit.runtime.encoding.serializer;

import dev.reknit.runtime.OpenPackages;
import dev.reknit.runtime.encoding.stored.Descriptor;
import dev.reknit.runtime.encoding.stored.Kind;
import dev.reknit.runtime.encoding.stored.Shape;
import dev.reknit.runtime.encoding.types.ConstructorValues;
import dev.reknit.runtime.encoding.types.StateReader;
import dev.reknit.runtime.encoding.types.StateWriter;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The serializer of a class that cannot be saved. It throws an exception with the reason, except for a comparator or
 * clock that {@link ConstructorValues} can save as the name of its field.
 */
public final class RefusedSerializer extends Serializer {
    /** The remedy for a comparator. */
    public static final String AS_CONSTANT = "keep the comparator in a static final field, and use that field";

    private static final Map<Class<?>, String> REASONS = Map.of(
            Thread.class, "which is running code",
            ThreadGroup.class, "which is running code",
            java.io.InputStream.class, "which has a position in data that cannot be read twice",
            java.io.OutputStream.class, "which has a position in data that cannot be written twice",
            java.io.Reader.class, "which has a position in data that cannot be read twice",
            java.util.stream.BaseStream.class, "which can be read only once",
            java.util.Iterator.class, "which has a position that cannot be set",
            java.nio.channels.Channel.class, "which holds an external resource",
            java.util.concurrent.Executor.class, "which is running code");

    public final String reason;

    public RefusedSerializer(Class<?> type, String reason) {
        super(type, List.of(), Descriptor.of(Kind.OBJECT, List.of(new Shape(type.getName(), List.of(), List.of()))));
        this.reason = reason;
    }

    /** Returns the serializer of a class whose members, or those of a superclass {@code level}, are inaccessible. */
    public static RefusedSerializer closed(Class<?> type, Class<?> level) {
        return new RefusedSerializer(type, "whose package is not open: " + OpenPackages.cure(level));
    }

    /** Returns the reason and the remedy for a resource such as a thread, or a hidden EnumSet; otherwise null. */
    public static @Nullable String reason(Class<?> type) {
        if (type.getName().equals("java.util.EnumSet$SerializationProxy")) {
            return "which hides the EnumSet behind a view: use Set.copyOf instead of Collections.unmodifiableSet, or"
                    + " keep the EnumSet itself";
        }
        for (Map.Entry<Class<?>, String> each : REASONS.entrySet()) {
            if (each.getKey().isAssignableFrom(type)) {
                return each.getValue() + ": mark the field @Ephemeral, and make a new one after recovery";
            }
        }
        return java.net.Socket.class.isAssignableFrom(type) || java.net.ServerSocket.class.isAssignableFrom(type)
                ? "which holds an external resource: mark the field @Ephemeral"
                : null;
    }

    @Override
    public Serializer of(Object object) {
        return ConstructorValues.isNamed(object) ? ConstructorValues.SERIALIZER : this;
    }

    @Override
    public void put(Object object, StateWriter to) {
        if (!ConstructorValues.put(object, to)) {
            throw refusal(to);
        }
    }

    @Override
    public void write(Object object, StateWriter to) {
        throw refusal(to);
    }

    private RuntimeException refusal(StateWriter to) {
        return to.refusal("a " + type().getTypeName() + ", " + reason, type());
    }

    @Override
    public Object make(StateReader from) {
        throw from.unreadable(this);
    }
}
