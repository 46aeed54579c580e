package dev.reknit.runtime.encoding;

/**
 * Replaces a {@code new Object()} that a constructor assigns to a saved field. Other plain objects are not replaced,
 * since they may be sentinels that are compared with a constant, which a recovered copy would not match.
 */
final class Monitor {
    static final Serializer SERIALIZER = BuiltIn.<Monitor>object(
            Monitor.class, Object.class.getName(), "", (lock, to) -> {}, from -> new Monitor(), (lock, from) -> {});
}
