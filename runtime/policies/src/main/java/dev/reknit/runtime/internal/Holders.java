package dev.reknit.runtime.internal;

import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The immutable containers of one value whose fields cannot be read, such as {@code Optional}. The walks of live objects
 * open each type that is listed here. They find collections and maps by their interfaces.
 */
public final class Holders {
    private static final Map<Class<?>, Function<Object, @Nullable Object>> READERS = new ConcurrentHashMap<>(2);

    static {
        // A lambda would slow down the first call.
        add(Optional.class, new Function<>() {
            @Override
            public @Nullable Object apply(Object holder) {
                return ((Optional<?>) holder).orElse(null);
            }
        });
    }

    private Holders() {}

    /** Lists a final class, before any walk meets it. */
    public static void add(Class<?> type, Function<Object, @Nullable Object> reader) {
        READERS.put(type, reader);
    }

    public static boolean includes(Class<?> type) {
        return READERS.containsKey(type);
    }

    /** Returns the value in an object of a listed type; null if it is empty. */
    public static @Nullable Object valueOf(Object holder) {
        return Objects.requireNonNull(READERS.get(holder.getClass())).apply(holder);
    }
}
