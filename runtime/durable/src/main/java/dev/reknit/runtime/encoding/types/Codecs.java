package dev.reknit.runtime.encoding.types;

import dev.reknit.runtime.encoding.StateCodec;
import dev.reknit.runtime.encoding.serializer.Serializer;
import java.util.HashMap;
import java.util.Map;
import java.util.ServiceLoader;
import org.jspecify.annotations.Nullable;

/**
 * The serializers of classes that have a {@link StateCodec}.
 *
 * @hidden Internal; not part of the API.
 */
public final class Codecs {
    private static final Map<Class<?>, Serializer> BY_CLASS = new HashMap<>();
    private static final Map<String, Serializer> BY_NAME = new HashMap<>();

    static {
        // The codecs of the context class loader take precedence over those of Reknit's own loader.
        for (StateCodec<?> each : ServiceLoader.load(StateCodec.class)) {
            add(each);
        }
        for (StateCodec<?> each : ServiceLoader.load(StateCodec.class, Codecs.class.getClassLoader())) {
            if (!BY_CLASS.containsKey(each.type())) {
                add(each);
            }
        }
    }

    private Codecs() {}

    private static <T> void add(StateCodec<T> codec) {
        Serializer serializer = new CodecSerializer<>(codec);
        Serializer other = BY_NAME.put(codec.name(), serializer);
        if (other != null || BY_CLASS.put(codec.type(), serializer) != null) {
            throw new IllegalStateException("Two codecs have the name \"" + codec.name() + "\", or are for "
                    + codec.type().getName() + ": " + codec.getClass().getName() + " is one of them. Remove one.");
        }
    }

    public static @Nullable Serializer of(Class<?> type) {
        return BY_CLASS.get(type);
    }

    public static @Nullable Serializer named(String name) {
        return BY_NAME.get(name);
    }
}
