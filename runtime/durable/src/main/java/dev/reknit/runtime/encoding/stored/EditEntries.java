package dev.reknit.runtime.encoding.stored;

/**
 * The kinds of stored {@linkplain dev.reknit.runtime.encoding entry} that hold only the changes of an object instead of
 * all its data; {@code docs/reference/format.md} has their layouts. They appear among the objects, with
 * {@link DescriptorTable#CHANGES} in place of a class number, and do not depend on the record that carries them.
 */
public final class EditEntries {
    /** The first byte of an entry with edits. Changes by key begin with 0 or 1. */
    public static final byte EDITS = 2;

    /**
     * The first byte of an entry that declares the revision of the collection that was written whole just before the
     * entry.
     */
    public static final byte REVISION = 3;

    /** The first byte of changes by key that readers match by the bytes of the keys alone. */
    public static final byte STORED_KEYS = 4;

    /** The first byte of an entry with the changed fields of an object. */
    public static final byte FIELDS = 5;

    private EditEntries() {}

    public static void writeRevision(long number, int revision, RecordOutput output) {
        begin(number, REVISION, revision, output);
        output.end();
    }

    /** Begins an entry with its kind and a revision: a version of the collection, which each edit increments. */
    public static void begin(long number, byte kind, int revision, RecordOutput output) {
        output.begin(number, DescriptorTable.CHANGES);
        ByteOutput to = output.writer();
        to.putByte(kind);
        to.putShort((short) (revision >>> Short.SIZE));
        to.putShort((short) revision);
    }

    /**
     * Begins a splice. Returns the offset reserved for the length of the splice's elements. The caller writes the
     * elements next.
     */
    public static int beginSplice(int index, int removed, ByteOutput to) {
        to.putCount(index);
        to.putCount(removed);
        return to.room(1);
    }
}
