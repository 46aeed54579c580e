package dev.reknit.runtime.encoding;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The serializer of a class that cannot be saved. It throws an exception with the reason. */
final class RefusedSerializer extends Serializer {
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

    private final String reason;

    RefusedSerializer(Class<?> type, String reason) {
        super(type, List.of(), Descriptor.of(Kind.OBJECT, List.of(new Shape(type.getName(), List.of(), List.of()))));
        this.reason = reason;
    }

    static @Nullable String reason(Class<?> type) {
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
    Serializer of(Object object) {
        return ConstructorValues.isNamed(object) ? ConstructorValues.SERIALIZER : this;
    }

    @Override
    void put(Object object, StateWriter to) {
        if (!ConstructorValues.put(object, to)) {
            throw refusal(to);
        }
    }

    @Override
    void write(Object object, StateWriter to) {
        throw refusal(to);
    }

    private RuntimeException refusal(StateWriter to) {
        return to.refusal("a " + type().getTypeName() + ", " + reason, type());
    }

    @Override
    Object make(StateReader from) {
        throw unreadable();
    }

    /** Creates the failure for saved state that needs an object of this class. */
    StateReadException unreadable() {
        return UnwovenParts.isUnwoven(type())
                ? UnwovenParts.failure(type())
                : new StateReadException("Saved state cannot be read into a " + type().getTypeName() + ", " + reason);
    }
}
