package dev.reknit.runtime.encoding.types;

import org.jspecify.annotations.Nullable;

/**
 * Reads the node factories of Jackson 2.14 and earlier. Each object or array node refers to its factory, and those
 * releases kept the two standard factories in private constants that later ones lack.
 */
final class JacksonFactories {
    private static final String FACTORY = "com.fasterxml.jackson.databind.node.JsonNodeFactory";

    private JacksonFactories() {}

    /** Obtains the equivalent of a former constant through the public API; null if the constant is not such a one. */
    static @Nullable Object successor(Class<?> type, String constant) {
        if (!type.getName().equals(FACTORY)) {
            return null;
        }
        try {
            return switch (constant) {
                case "decimalsNormalized" -> type.getField("instance").get(null);
                case "decimalsAsIs" -> type.getConstructor(boolean.class).newInstance(true);
                default -> null;
            };
        } catch (ReflectiveOperationException removed) {
            return null;
        }
    }
}
