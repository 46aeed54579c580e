package dev.reknit.runtime.encoding.stored;

/**
 * The values of the first byte of an encoded reference, which says what it is: null, the number of an object, or an
 * inline value.
 */
public final class Tag {
    public static final int NULL = 0;

    /** The number of an object follows. */
    public static final int OBJECT = 1;

    /** The number of characters follows, then one byte for each. */
    public static final int LATIN = 2;

    /** The number of characters follows, then two bytes for each. */
    public static final int WIDE = 3;

    public static final int FALSE = 4;
    public static final int TRUE = 5;
    public static final int BYTE = 6;
    public static final int SHORT = 7;
    public static final int CHAR = 8;
    public static final int INT = 9;
    public static final int LONG = 10;
    public static final int FLOAT = 11;
    public static final int DOUBLE = 12;

    /** The number of a class follows, then the value as its {@link Kind} defines. */
    public static final int VALUE = 13;

    private Tag() {}
}
