package dev.reknit.runtime.encoding.stored;

/**
 * The kind of data that follows the fields of a built-in object, up to the end of its record. The ordinal is stored.
 */
public enum Contents {
    NONE('-', 0),
    /** Elements, each encoded as a reference. */
    ELEMENTS('L', 0),
    /** References in pairs: key, value. */
    ENTRIES('L', 0),
    BOOLEANS('Z', 1),
    BYTES('B', 1),
    SHORTS('S', 2),
    CHARS('C', 2),
    INTS('I', 4),
    LONGS('J', 8),
    FLOATS('F', 4),
    DOUBLES('D', 8);

    public static final Contents[] ALL = values();

    /** The JVM's descriptor letter for the type of an element. */
    public final char letter;

    /** How many bytes an element of a primitive type takes; 0 for references. */
    public final int size;

    Contents(char letter, int size) {
        this.letter = letter;
        this.size = size;
    }
}
