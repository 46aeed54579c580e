package dev.reknit.runtime.encoding;

/**
 * Takes the place of a {@code new Object()} that a constructor assigns to a saved field. Any other plain object may be a
 * sentinel that is compared with a constant, which a recovered copy would not match.
 */
final class Monitor {
    static final Serializer SERIALIZER = BuiltIn.<Monitor>object(
            Monitor.class, Object.class.getName(), "", (lock, to) -> {}, from -> new Monitor(), (lock, from) -> {});
}
