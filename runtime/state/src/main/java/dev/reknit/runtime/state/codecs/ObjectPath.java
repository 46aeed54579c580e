package dev.reknit.runtime.state.codecs;

import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The path by which an object was reached: its owner's path and one more step. Rendered only for errors.
 *
 * @param owner the owner's path; null for a root
 * @param step a {@link String} for a field or the root's name, the root's {@link Class}, an {@link Integer} for an
 *     element, a {@link Key} or a {@link Value}
 */
public record ObjectPath(@Nullable ObjectPath owner, Object step) {
    /** The number of steps that are shown at each end of a long path. */
    private static final int SHOWN = 20;

    private static final int MAX_KEY_LENGTH = 40;

    /** The step to a key of a map. */
    public record Key(@Nullable Object key) {}

    /** The step to the value that a map has for a key. */
    public record Value(@Nullable Object key) {}

    /**
     * Returns the path as text, such as {@code Cart.items[3].prices["EUR"]}. The middle of a very long path is omitted.
     */
    @Override
    public String toString() {
        int length = 0;
        for (ObjectPath at = this; at != null; at = at.owner) {
            length++;
        }
        StringBuilder path = new StringBuilder();
        int fromEnd = 0;
        for (ObjectPath at = this; at != null; at = at.owner) {
            if (fromEnd < SHOWN || fromEnd >= length - SHOWN) {
                path.insert(0, render(at.step, at.owner == null));
            } else if (fromEnd == SHOWN) {
                path.insert(0, " ... ");
            }
            fromEnd++;
        }
        return path.toString();
    }

    private static String render(Object step, boolean root) {
        if (step instanceof String name) {
            return root ? name : "." + name;
        }
        if (step instanceof Class<?> type) {
            return name(type);
        }
        if (step instanceof Key key) {
            return ".key(" + describe(key.key()) + ")";
        }
        return "[" + (step instanceof Value value ? describe(value.key()) : step) + "]";
    }

    /**
     * Returns the simple name of a class. For an anonymous class, which has none, returns the name without the package.
     */
    private static String name(Class<?> type) {
        String name = type.getName();
        return type.isAnonymousClass() ? name.substring(name.lastIndexOf('.') + 1) : type.getSimpleName();
    }

    /** Describes a map key, without calling {@code toString} of an application class. */
    private static String describe(@Nullable Object key) {
        if (key instanceof String text) {
            return '"' + (text.length() > MAX_KEY_LENGTH ? text.substring(0, MAX_KEY_LENGTH) + "..." : text) + '"';
        }
        if (key instanceof Enum<?> constant) {
            return constant.name();
        }
        boolean plain = key instanceof Integer || key instanceof Long || key instanceof UUID;
        return key == null || plain ? String.valueOf(key) : key.getClass().getSimpleName();
    }
}
