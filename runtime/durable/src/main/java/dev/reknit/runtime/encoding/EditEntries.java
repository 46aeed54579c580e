package dev.reknit.runtime.encoding;

import java.util.Collection;

/**
 * The entries that change a collection or array by index, as {@code docs/format.md} describes them. They stand among
 * the objects as {@link ClassTable#CHANGES}, and do not depend on the record that carries them.
 */
final class EditEntries {
    /** The first byte of an entry with edits. Changes by key begin with 0 or 1. */
    static final byte EDITS = 2;

    /** The first byte of an entry that names the revision of the whole collection before it. */
    static final byte REVISION = 3;

    private EditEntries() {}

    /** Writes consecutive edits, of which the last leads to the given revision. */
    static void writeEdits(long number, Collection<byte[]> edits, int revision, RecordOutput output) {
        StateWriter to = begin(number, EDITS, revision - edits.size(), output);
        for (byte[] each : edits) {
            to.putCount(each.length);
            to.putBytes(each, 0, each.length);
        }
        output.end();
    }

    static void writeRevision(long number, int revision, RecordOutput output) {
        StateWriter unused = begin(number, REVISION, revision, output);
        output.end();
    }

    private static StateWriter begin(long number, byte kind, int revision, RecordOutput output) {
        output.begin(number, ClassTable.CHANGES);
        StateWriter to = output.writer();
        to.putByte(kind);
        to.putShort((short) (revision >>> Short.SIZE));
        to.putShort((short) revision);
        return to;
    }

    /** Writes one splice of an edit; {@code added} writes its elements. */
    static void writeSplice(int index, int removed, StateWriter to, Runnable added) {
        to.putCount(index);
        to.putCount(removed);
        int lengthAt = to.room(1);
        added.run();
        to.putLengthAt(lengthAt);
    }
}
