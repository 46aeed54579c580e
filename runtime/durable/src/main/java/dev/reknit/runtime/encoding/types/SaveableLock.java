package dev.reknit.runtime.encoding.types;

import dev.reknit.runtime.encoding.jdk.BuiltIn;
import dev.reknit.runtime.encoding.serializer.Serializer;

/**
 * A lock object that can be saved. It replaces a {@code new Object()} that a constructor assigns to a saved field.
 * Other plain objects are not replaced, since they may be sentinels that are compared with a constant, which a
 * recovered copy would not match.
 *
 * @hidden Internal; not part of the API.
 */
public final class SaveableLock {
    /** Stores a monitor as a {@code java.lang.Object} without fields, so there is nothing to write or load. */
    public static final Serializer SERIALIZER = BuiltIn.<SaveableLock>object(
            SaveableLock.class,
            Object.class.getName(),
            "",
            (lock, to) -> {},
            from -> new SaveableLock(),
            (lock, from) -> {});
}
