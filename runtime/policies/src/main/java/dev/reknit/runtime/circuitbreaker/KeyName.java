package dev.reknit.runtime.circuitbreaker;

import java.util.UUID;

/** Formats a key or an object for messages. Calls {@code toString} only on types for which that is cheap and safe. */
final class KeyName {
    private static final int MAX_LENGTH = 60;

    private KeyName() {}

    static String of(Object key) {
        if (key instanceof CharSequence
                || key instanceof Number
                || key instanceof Enum
                || key instanceof UUID
                || key instanceof Boolean
                || key instanceof Character) {
            String text = key.toString();
            return text.length() <= MAX_LENGTH ? text : text.substring(0, MAX_LENGTH) + "...";
        }
        String type = key.getClass().getName();
        return type.substring(type.lastIndexOf('.') + 1) + "@" + Integer.toHexString(System.identityHashCode(key));
    }
}
