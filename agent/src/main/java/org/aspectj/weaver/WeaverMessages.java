package org.aspectj.weaver;

import java.util.Arrays;

/**
 * Replaces AspectJ's class of this name in the agent's jar. The original loads a resource bundle when it is
 * initialized, which fails on the bootstrap class path, where the agent's classes are. AspectJ's messages are never
 * shown, so their keys suffice.
 */
public final class WeaverMessages {
    private WeaverMessages() {}

    /** Formats a message without arguments. */
    public static String format(String key) {
        return key;
    }

    /** Formats a message with one argument. */
    public static String format(String key, Object insert) {
        return text(key, insert);
    }

    /** Formats a message with two arguments. */
    public static String format(String key, Object insert1, Object insert2) {
        return text(key, insert1, insert2);
    }

    /** Formats a message with three arguments. */
    public static String format(String key, Object insert1, Object insert2, Object insert3) {
        return text(key, insert1, insert2, insert3);
    }

    /** Formats a message with four arguments. */
    public static String format(String key, Object insert1, Object insert2, Object insert3, Object insert4) {
        return text(key, insert1, insert2, insert3, insert4);
    }

    private static String text(String key, Object... inserts) {
        return key.concat(" ").concat(Arrays.toString(inserts));
    }
}
