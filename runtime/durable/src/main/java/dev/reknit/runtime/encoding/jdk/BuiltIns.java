package dev.reknit.runtime.encoding.jdk;

import dev.reknit.runtime.encoding.serializer.Serializer;
import dev.reknit.runtime.internal.StackReserve;
import dev.reknit.runtime.state.collections.TrackedArrayList;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.util.Calendar;
import java.util.EnumSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TimeZone;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Finds the serializers of the JDK's classes. Together the serializers link some 200 lambdas, so each common
 * serializer, in {@link Values} and {@link MutableCollections}, is created on first use. The rarer ones form the
 * families of this enum, which are initialized when a search reaches them. No class or stored name has two serializers.
 */
public enum BuiltIns {
    TIMES(false),
    LINKED(false),
    IMMUTABLE(false),
    HOLDERS(false),
    ENUMS(false),
    COMPARATORS(false),
    VIEWS(false),
    PLATFORM(false),
    QUEUES(true),
    ATOMICS(true),
    CALENDARS(true),
    OTHERS(true);

    /** The serializers that have been used, by stored name. A name without a serializer has an empty value. */
    private static final Map<String, Optional<Serializer>> BY_NAME = new ConcurrentHashMap<>();

    /** Whether an application's codec wins. An earlier release lacked these families, so such codecs exist. */
    private final boolean yieldsToCodec;

    /** Whether {@link #serializers} has checked the stack before the first use of this family. */
    private volatile boolean initialized;

    BuiltIns(boolean yieldsToCodec) {
        this.yieldsToCodec = yieldsToCodec;
    }

    /** Returns the serializer of a JDK class or its tracked subclass; null if there is none. */
    public static @Nullable Serializer of(Class<?> type) {
        Serializer common = common(type);
        if (common != null) {
            return common;
        }
        BuiltIns family = familyOf(type);
        return family == null ? null : family.find(type);
    }

    /** Returns whether a codec takes precedence over the serializer of a class. */
    public static boolean yieldsToCodec(Class<?> type) {
        BuiltIns family = common(type) == null ? familyOf(type) : null;
        return family != null && family.yieldsToCodec;
    }

    /** Returns the only family that can have a serializer for a class that is not common; null if there is none. */
    private static @Nullable BuiltIns familyOf(Class<?> type) {
        // A charset or a path may have a class outside the java packages, which the search below would skip.
        if (Charset.class.isAssignableFrom(type) || Path.class.isAssignableFrom(type)) {
            return PLATFORM;
        }
        if (type.getClassLoader() == null
                && (Calendar.class.isAssignableFrom(type) || TimeZone.class.isAssignableFrom(type))) {
            return CALENDARS;
        }
        if (isJdkOrTrackedClass(type)) {
            for (BuiltIns family : values()) {
                if (family.find(type) != null) {
                    return family;
                }
            }
        }
        return null;
    }

    /** Looks a class up in this family. All charsets share one serializer, and so do all enum sets. */
    private @Nullable Serializer find(Class<?> type) {
        if (Charset.class.isAssignableFrom(type)) {
            return serializers().get(Charset.class);
        }
        return serializers().get(type.getSuperclass() == EnumSet.class ? EnumSet.class : type);
    }

    private static boolean isJdkOrTrackedClass(Class<?> type) {
        return (isOfJdk(type.getName()) || type.getPackageName().equals(TrackedArrayList.class.getPackageName()))
                && !type.isInterface()
                && type != Object.class;
    }

    /** Returns whether a class or interface of the JDK, or one of its subtypes, has a serializer. */
    public static boolean hasSubtype(Class<?> type) {
        if (of(type) != null) {
            return true;
        }
        for (BuiltIns family : values()) {
            for (Class<?> each : family.serializers().keySet()) {
                if (type.isAssignableFrom(each)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Returns the serializer that has a name in the store; null if there is none. */
    public static @Nullable Serializer named(String name) {
        if (!isOfJdk(name)) {
            return null;
        }
        Optional<Serializer> found = BY_NAME.get(name);
        if (found == null) {
            // Not computeIfAbsent: the search initializes classes, so it must not hold a lock of the map.
            found = search(name);
            BY_NAME.put(name, found);
        }
        return found.orElse(null);
    }

    private static @Nullable Serializer common(Class<?> type) {
        return isJdkOrTrackedClass(type) ? common(jdkName(type)) : null;
    }

    /**
     * Returns the one serializer of a common class, by its class name or its stored name; null for any other class.
     * Each call creates a candidate to learn the stored name, and {@link #BY_NAME} keeps the first one.
     */
    private static @Nullable Serializer common(String name) {
        StackReserve.require();
        Serializer created = Values.create(name);
        if (created == null) {
            created = MutableCollections.create(name);
        }
        if (created == null) {
            return null;
        }
        Optional<Serializer> earlier = BY_NAME.putIfAbsent(created.descriptor().name(), Optional.of(created));
        return earlier == null ? created : earlier.orElseThrow();
    }

    private static Optional<Serializer> search(String name) {
        Serializer common = common(name);
        if (common != null && common.descriptor().name().equals(name)) {
            return Optional.of(common);
        }
        for (BuiltIns family : values()) {
            for (Serializer each : family.serializers().values()) {
                if (each.descriptor().name().equals(name)) {
                    return Optional.of(each);
                }
            }
        }
        return Optional.empty();
    }

    /**
     * Returns the name of a JDK class, or of the JDK class that a tracked collection extends. The tracked collection's
     * own name cannot be a case of a switch: relocating a jar rewrites the string, but not its compiled hash code.
     */
    private static String jdkName(Class<?> type) {
        Class<?> each = type;
        while (!isOfJdk(each.getName())) {
            each = Objects.requireNonNull(each.getSuperclass());
        }
        return each.getName();
    }

    private static boolean isOfJdk(String name) {
        return name.startsWith("java.");
    }

    public Map<Class<?>, Serializer> serializers() {
        if (!initialized) {
            StackReserve.require(); // A stack overflow in its initializer would leave the class unusable.
            initialized = true;
        }
        return switch (this) {
            case TIMES -> TimeSerializers.ALL;
            case LINKED -> LinkedSerializers.ALL;
            case IMMUTABLE -> ImmutableCollectionSerializers.ALL;
            case HOLDERS -> HolderSerializers.ALL;
            case ENUMS -> Enums.ALL;
            case COMPARATORS -> Comparators.ALL;
            case VIEWS -> Views.ALL;
            case PLATFORM -> PlatformValues.ALL;
            case QUEUES -> BlockingQueues.ALL;
            case ATOMICS -> Atomics.ALL;
            case CALENDARS -> Calendars.ALL;
            case OTHERS -> OtherValues.ALL;
        };
    }
}
