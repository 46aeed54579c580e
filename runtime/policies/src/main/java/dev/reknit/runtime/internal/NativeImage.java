package dev.reknit.runtime.internal;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Knows which classes can be inspected in a GraalVM native image. Test {@link SourceProbe#IN_NATIVE_IMAGE} first.
 *
 * <p>In an image, reflection returns only the registered members of a class, and does not report that there are others.
 * The build plugins therefore write an index of the classes that they register, with the number of their fields. A
 * class has metadata if it is in the index, and reflection finds that many fields.
 */
public final class NativeImage {
    /** The resource with the index. Each line has a binary name, a space and a number. */
    public static final String INDEX = "META-INF/reknit/native-classes.txt";

    /** The resource in which an application names further classes for the build plugins to register. */
    public static final String FURTHER_CLASSES = "reknit.classes";

    private static final Map<String, Integer> FIELD_COUNTS = readIndex();

    private static final ClassValue<Boolean> IS_REGISTERED = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            Integer count = FIELD_COUNTS.get(type.getName());
            return count != null && type.getDeclaredFields().length >= count;
        }
    };

    private NativeImage() {}

    /**
     * Returns whether reflection may miss fields that a class or its superclasses declare outside the JDK. That is
     * always so for a lambda, whose class has no name by which it could be registered.
     */
    public static boolean hidesFields(Class<?> type) {
        return firstUnregistered(type) != null;
    }

    /** Returns why a class cannot be inspected and the remedy, worded to follow "it is a X, "; null if it can. */
    public static @Nullable String refusal(Class<?> type) {
        Class<?> missing = firstUnregistered(type);
        return missing == null ? null : reason(missing.getName());
    }

    /** As {@link #refusal}, for a class that only has to be found by its name. */
    public static @Nullable String refusalByName(Class<?> type) {
        try {
            Class<?> _ = Class.forName(type.getName(), false, type.getClassLoader());
            return null;
        } catch (ClassNotFoundException unregistered) {
            return reason(type.getName());
        }
    }

    /**
     * Checks that a class can be inspected.
     *
     * @throws IllegalStateException if it lacks metadata
     */
    public static void require(Class<?> type) {
        String refusal = refusal(type);
        if (refusal != null) {
            throw new IllegalStateException("Reknit cannot inspect " + type.getName() + ", " + refusal);
        }
    }

    /** Returns whether the index has a binary name. */
    public static boolean isIndexed(String name) {
        return FIELD_COUNTS.containsKey(name);
    }

    /** Returns the {@link #refusal} of the class with a binary name. */
    public static String reason(String missing) {
        return "which lacks metadata in this native image: set nativeImage to true in Reknit's build plugin, or, if it"
                + " is set, add the line " + missing + " to the resource " + FURTHER_CLASSES;
    }

    private static @Nullable Class<?> firstUnregistered(Class<?> type) {
        for (Class<?> each = type; each != null && !each.isArray() && !isOfJdk(each); each = each.getSuperclass()) {
            if (!IS_REGISTERED.get(each)) {
                return each;
            }
        }
        return null;
    }

    private static boolean isOfJdk(Class<?> type) {
        return type.getClassLoader() == null || type.getClassLoader() == ClassLoader.getPlatformClassLoader();
    }

    private static Map<String, Integer> readIndex() {
        Map<String, Integer> counts = new HashMap<>();
        try {
            for (URL each : Collections.list(NativeImage.class.getClassLoader().getResources(INDEX))) {
                try (InputStream in = each.openStream()) {
                    new String(in.readAllBytes(), StandardCharsets.UTF_8)
                            .lines()
                            .forEach(line -> {
                                int space = line.lastIndexOf(' ');
                                counts.putIfAbsent(
                                        line.substring(0, space), Integer.valueOf(line.substring(space + 1)));
                            });
                }
            }
        } catch (IOException failure) {
            throw new UncheckedIOException("Cannot read " + INDEX, failure);
        }
        return counts;
    }
}
