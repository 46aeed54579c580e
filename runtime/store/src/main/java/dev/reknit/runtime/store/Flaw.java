package dev.reknit.runtime.store;

/**
 * A defect in a file: a torn write or corruption.
 *
 * @param file the name of the file
 * @param offset the offset of the defect, in bytes
 * @param kind whether a crash explains it
 * @param text its description, without a full stop
 */
public record Flaw(String file, long offset, Kind kind, String text) {
    /** Whether a crash explains a flaw. */
    public enum Kind {
        /** A torn write at the time of a crash. It was never acknowledged as durable. */
        TORN,
        /** Data that was or may have been durable is lost. */
        DAMAGED
    }

    static Flaw torn(String file, long offset, String text) {
        return new Flaw(file, offset, Kind.TORN, text);
    }

    /** Creates a flaw that a crash cannot explain. */
    public static Flaw damaged(String file, long offset, String text) {
        return new Flaw(file, offset, Kind.DAMAGED, text);
    }

    boolean isDamage() {
        return kind == Kind.DAMAGED;
    }
}
