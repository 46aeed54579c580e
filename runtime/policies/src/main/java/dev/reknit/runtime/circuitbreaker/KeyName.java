package dev.reknit.runtime.circuitbreaker;

import java.util.UUID;

/**
 * Formats a key or an object for messages. A string or a UUID may be a credential, so only its hash code is shown.
 * Calls {@code toString} only on types for which that is cheap and safe.
 */
final class KeyName {
    private KeyName() {}

    static String of(Object key) {
        if (key instanceof CharSequence || key instanceof UUID) {
            return "#" + Integer.toHexString(key.toString().hashCode());
        }
        if (key instanceof Number || key instanceof Enum || key instanceof Boolean || key instanceof Character) {
            return key.toString();
        }
        String type = key.getClass().getName();
        return type.substring(type.lastIndexOf('.') + 1) + "@" + Integer.toHexString(System.identityHashCode(key));
    }
}
