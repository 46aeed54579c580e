package dev.reknit.runtime.redundancy;

import dev.reknit.runtime.internal.Redaction;
import java.net.URI;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The identity of a pool member.
 *
 * @param name the public id; for an anonymous member, the name of its class until the roster numbers it
 * @param seed determines which keys the member serves; derived from text that may be secret
 * @param anonymous whether the name says nothing about the member
 */
record MemberId(String name, int seed, boolean anonymous) {
    private static final int MAX_LENGTH = 120;

    /** The seed of a member that has no text at all. */
    private static final int NO_SEED = 0;

    /**
     * Derives an id from a name, or from the member itself. If {@code toString()} lists fields, its text is not used as
     * the public name.
     */
    static MemberId of(Object described) {
        String type = described.getClass().getName();
        String text = ownText(described);
        int seed = text == null ? NO_SEED : text.hashCode();
        return text == null || listsFields(described, text)
                ? new MemberId(
                        type.substring(type.lastIndexOf('.') + 1).replaceFirst("(\\$\\$Lambda).*", "$1"), seed, true)
                : new MemberId(abbreviate(Redaction.of(text.replace('\n', ' ').replace('\r', ' '))), seed, false);
    }

    private static @Nullable String ownText(Object described) {
        try {
            return inheritsToString(described.getClass()) ? null : described.toString();
        } catch (Throwable broken) {
            return null;
        }
    }

    private static boolean inheritsToString(Class<?> type) {
        try {
            return type.getMethod("toString").getDeclaringClass() == Object.class;
        } catch (NoSuchMethodException unregistered) {
            return false; // A native image hides an overriding method that has no metadata.
        }
    }

    /**
     * Returns whether a text looks like a generated list of fields. Records, Lombok, Kotlin and IDEs write
     * {@code name=value}; Scala and Groovy write {@code Type(value)}.
     */
    private static boolean listsFields(Object described, String text) {
        return !(described instanceof CharSequence || described instanceof URI)
                && (text.contains("=")
                        || text.contains("\":")
                        || text.contains(described.getClass().getSimpleName() + "("));
    }

    /** Returns a variant whose name and seed no other member has, and reserves both. */
    MemberId unique(int index, Set<String> names, Set<Integer> seeds) {
        String freeName = anonymous ? name + "#" + index : name;
        for (int number = anonymous ? 0 : 2; !names.add(freeName); number++) {
            freeName = name + "#" + number;
        }
        int freeSeed = seed == NO_SEED ? freeName.hashCode() : seed;
        while (!seeds.add(freeSeed)) {
            freeSeed += 0x9e3779b9;
        }
        return new MemberId(freeName, freeSeed, anonymous);
    }

    /** Shortens a text to one line for the log. */
    static String abbreviate(String text) {
        String line = text.replace('\n', ' ').replace('\r', ' ');
        return line.length() <= MAX_LENGTH ? line : line.substring(0, MAX_LENGTH) + "...";
    }
}
