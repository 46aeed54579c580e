package dev.reknit.runtime.state.fields;

import dev.reknit.Ephemeral;
import dev.reknit.runtime.internal.SourceProbe;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.net.URL;
import java.net.URLConnection;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;

/**
 * Finds the loaded classes and fields that {@link Ephemeral} on a type, or the {@link EphemeralSetting}, excludes from the
 * state. The setting of a class is that which its own loader sees. The weaver applies the same rules to class files.
 * Thread-safe.
 */
public final class Ephemerals {
    /** The names that each loader sees, by the key of their setting. */
    private static final Map<ClassLoader, Map<String, Set<String>>> NAMES =
            Collections.synchronizedMap(new WeakHashMap<>());

    private static final ClassValue<Boolean> TYPES = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            boolean found = isAnnotated(type) || names(type).contains(type.getName());
            for (Class<?> each : type.getInterfaces()) {
                found |= includes(each);
            }
            return found || (type.getSuperclass() != null && includes(type.getSuperclass()));
        }
    };

    private Ephemerals() {}

    /** Returns whether a type or one of its supertypes is declared never to be state. */
    public static boolean includes(Class<?> type) {
        return isDeclarable(type) && TYPES.get(type);
    }

    /**
     * Returns whether a field is ephemeral without an annotation of its own: the setting names it, its class is
     * ephemeral, or it is final and has an ephemeral type. A record keeps all its components.
     */
    public static boolean includes(Field field) {
        Class<?> owner = field.getDeclaringClass();
        if (!isDeclarable(owner) || owner.isRecord() || field.isAnnotationPresent(Ephemeral.class)) {
            return false;
        }
        Set<String> names = names(owner);
        return includes(owner)
                || (Modifier.isFinal(field.getModifiers()) && includes(field.getType()))
                || (!names.isEmpty() && names.contains(owner.getName() + '.' + field.getName()));
    }

    private static boolean isAnnotated(Class<?> type) {
        try {
            return type.isAnnotationPresent(Ephemeral.class);
        } catch (LinkageError unreadable) {
            return false; // Another annotation needs an absent class. The type stays state, so nothing is lost.
        }
    }

    private static boolean isDeclarable(Class<?> type) {
        return type.getClassLoader() != null && type.getClassLoader() != ClassLoader.getPlatformClassLoader();
    }

    private static Set<String> names(Class<?> type) {
        return names(type.getClassLoader(), SourceProbe.EPHEMERAL);
    }

    /** Returns the names of {@code reknit/ephemeral} or {@code reknit/constants} that a class loader sees. */
    public static Set<String> names(ClassLoader loader, String key) {
        Map<String, Set<String>> names = NAMES.get(loader);
        if (names == null) { // Not under the map's lock, since a class loader takes its own.
            names = read(loader);
            NAMES.put(loader, names);
        }
        return names.getOrDefault(key, Set.of());
    }

    private static Map<String, Set<String>> read(ClassLoader loader) {
        List<byte[]> files = new ArrayList<>();
        try {
            for (URL each : Collections.list(loader.getResources(SourceProbe.FILE))) {
                URLConnection connection = each.openConnection();
                connection.setUseCaches(false); // The cache would keep a jar open.
                try (InputStream in = connection.getInputStream()) {
                    files.add(in.readAllBytes());
                }
            }
        } catch (IOException | RuntimeException unreadable) {
            // The configuration reports the file.
        }
        return files.isEmpty()
                ? Map.of()
                : Map.of(
                        SourceProbe.EPHEMERAL,
                        EphemeralSetting.names(files),
                        SourceProbe.CONSTANTS,
                        EphemeralSetting.names(files, SourceProbe.CONSTANTS));
    }
}
