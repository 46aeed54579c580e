package dev.reknit.runtime.input;

import java.io.InputStream;
import java.io.Reader;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.WritableByteChannel;
import java.util.Iterator;
import java.util.List;
import java.util.stream.BaseStream;
import org.jspecify.annotations.Nullable;

/**
 * Identifies the types that can be read only once, because they have a position in their data. Used by both the weaver
 * and the runtime.
 */
public final class ReadOnce {
    private static final List<Class<?>> KINDS =
            List.of(InputStream.class, Reader.class, Iterator.class, BaseStream.class, ReadableByteChannel.class);

    private ReadOnce() {}

    /**
     * Returns whether a type can be read only once. A writable channel does not count: it is a connection or an output
     * file.
     */
    public static boolean isReadOnce(Class<?> type) {
        for (Class<?> each : KINDS) {
            if (each.isAssignableFrom(type)) {
                return !WritableByteChannel.class.isAssignableFrom(type);
            }
        }
        return false;
    }

    /** Returns whether any of the types can be read only once. */
    public static boolean isAnyReadOnce(Class<?>[] types) {
        for (Class<?> each : types) {
            if (!each.isPrimitive() && isReadOnce(each)) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether an object can be read only once; false for null. */
    public static boolean isReadOnce(@Nullable Object value) {
        return value != null && KINDS.stream().anyMatch(each -> each.isInstance(value));
    }

    /** Returns the names of these types, for callers that do not load classes. */
    public static List<String> names() {
        return KINDS.stream().map(Class::getName).toList();
    }
}
