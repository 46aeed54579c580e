package dev.reknit.runtime.encoding;

import dev.reknit.runtime.internal.StackReserve;
import dev.reknit.runtime.state.collections.TrackedArrayList;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The families of serializers for the JDK's classes, the most common first. Together they link some 200 lambdas, so a
 * family is initialized only when a search reaches it. No class or stored name belongs to two families.
 */
enum BuiltIns {
    VALUES,
    COLLECTIONS,
    TIMES,
    LINKED,
    IMMUTABLE,
    HOLDERS,
    ENUMS,
    COMPARATORS,
    VIEWS,
    PLATFORM;

    private static final Map<String, Optional<Serializer>> BY_NAME = new ConcurrentHashMap<>();

    private volatile boolean initialized;

    /** Returns the serializer of a JDK class or its tracked subclass; null if there is none. */
    static @Nullable Serializer of(Class<?> type) {
        if (Charset.class.isAssignableFrom(type) || Path.class.isAssignableFrom(type)) {
            return PLATFORM.serializers().get(Charset.class.isAssignableFrom(type) ? Charset.class : type);
        }
        boolean candidate =
                isOfJdk(type.getName()) || type.getPackageName().equals(TrackedArrayList.class.getPackageName());
        if (!candidate || type.isInterface() || type == Object.class) {
            return null;
        }
        for (BuiltIns family : values()) {
            Serializer found = family.serializers().get(type.getSuperclass() == EnumSet.class ? EnumSet.class : type);
            if (found != null) {
                return found;
            }
        }
        return null;
    }

    /** Returns the serializer that has a name in the store; null if there is none. */
    static @Nullable Serializer named(String name) {
        if (!isOfJdk(name)) {
            return null;
        }
        Optional<Serializer> found = BY_NAME.get(name);
        if (found == null) {
            found = search(name); // It initializes classes, so it must not hold a lock of the map.
            BY_NAME.put(name, found);
        }
        return found.orElse(null);
    }

    private static Optional<Serializer> search(String name) {
        for (BuiltIns family : values()) {
            for (Serializer each : family.serializers().values()) {
                if (each.descriptor().name().equals(name)) {
                    return Optional.of(each);
                }
            }
        }
        return Optional.empty();
    }

    private static boolean isOfJdk(String name) {
        return name.startsWith("java.");
    }

    Map<Class<?>, Serializer> serializers() {
        if (!initialized) {
            StackReserve.require();
            initialized = true;
        }
        return switch (this) {
            case VALUES -> Values.ALL;
            case COLLECTIONS -> MutableCollections.ALL;
            case TIMES -> Times.ALL;
            case LINKED -> Linked.ALL;
            case IMMUTABLE -> ImmutableCollectionSerializers.ALL;
            case HOLDERS -> Holders.ALL;
            case ENUMS -> Enums.ALL;
            case COMPARATORS -> Comparators.ALL;
            case VIEWS -> Views.ALL;
            case PLATFORM -> PlatformValues.ALL;
        };
    }
}
