package dev.reknit.runtime.state;

import org.jspecify.annotations.Nullable;

/**
 * Classifies objects by the way they are rolled back.
 *
 * @deprecated Renamed to {@link CopyRules}.
 * @hidden Internal; not part of the API.
 */
@Deprecated
public final class Kinds {
    private Kinds() {}

    /** Returns whether the object is rolled back from a copy. */
    public static boolean isCopied(@Nullable Object object) {
        return CopyRules.isCopied(object);
    }

    /** Returns whether the hash code and order of the key never change. */
    public static boolean isStable(@Nullable Object key) {
        return CopyRules.isStable(key);
    }
}
