package dev.reknit.runtime.durable.context;

import dev.reknit.runtime.OpenPackages;
import java.lang.reflect.Constructor;
import java.lang.reflect.Modifier;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Finds the constructor with which the runtime creates a durable object from its key alone, and parses keys. */
public final class KeyConstructors {
    private KeyConstructors() {}

    /** Returns the clause for messages about a class that has no such constructor. */
    public static String missing(Class<?> type) {
        boolean isInner = type.isMemberClass() && !Modifier.isStatic(type.getModifiers());
        return isInner
                ? "is an inner class, whose constructors need an outer instance (declare it static)"
                : "has no constructor that takes its @Key and nothing else";
    }

    /** Returns the constructor that takes only the key; null if there is no accessible one. */
    public static @Nullable Constructor<?> of(Class<?> type) {
        Class<?> key = DurableClass.keyType(type);
        OpenPackages.share(type); // A package that is open to one of Reknit's modules is opened to all of them.
        try {
            Constructor<?> constructor = key == null ? type.getDeclaredConstructor() : type.getDeclaredConstructor(key);
            constructor.setAccessible(true);
            return constructor;
        } catch (ReflectiveOperationException | RuntimeException none) {
            return null;
        }
    }

    /** Converts the stored text of a key to the type of the key field. */
    @SuppressWarnings({"unchecked", "rawtypes"}) // The raw cast is safe: the type is an enum.
    public static Object parse(Class<?> type, String key) {
        if (type.isEnum()) {
            return Enum.valueOf((Class) type, key);
        }
        if (type == UUID.class) {
            return UUID.fromString(key);
        }
        return switch (type.getSimpleName()) {
            case "long", "Long" -> Long.valueOf(key);
            case "int", "Integer" -> Integer.valueOf(key);
            case "short", "Short" -> Short.valueOf(key);
            case "byte", "Byte" -> Byte.valueOf(key);
            case "char", "Character" -> key.charAt(0);
            default -> key;
        };
    }
}
