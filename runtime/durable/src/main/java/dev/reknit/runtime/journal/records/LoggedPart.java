package dev.reknit.runtime.journal.records;

import java.nio.ByteBuffer;

/**
 * The header of a record of {@link RecordType#CHECKPOINT}. A checkpoint in the journal is a series of such records,
 * called its parts here. The data after the header is one record of a checkpoint file, or a chunk of one. A checkpoint
 * whose last part is missing is ignored.
 *
 * @param object the object's id in the journal
 * @param isFirst whether the checkpoint begins with this part
 * @param isLast whether it ends with this part
 * @param goesOn whether the data continues the record of the previous part
 * @param ofTransaction whether the checkpoint counts only if a record of {@link RecordType#TRANSACTION} commits it
 * @param type the type of the record in a file
 */
public record LoggedPart(
        long object, boolean isFirst, boolean isLast, boolean goesOn, boolean ofTransaction, int type) {
    /** The length of the header. */
    public static final int BYTES = Long.BYTES + 2;

    private static final int FIRST = 1;
    private static final int LAST = 2;
    private static final int GOES_ON = 4;
    private static final int OF_TRANSACTION = 8;

    public void write(ByteBuffer to) {
        to.putLong(object);
        to.put((byte) ((isFirst ? FIRST : 0)
                | (isLast ? LAST : 0)
                | (goesOn ? GOES_ON : 0)
                | (ofTransaction ? OF_TRANSACTION : 0)));
        to.put((byte) type);
    }

    /** Reads a header; the data remains in the buffer. */
    public static LoggedPart read(ByteBuffer from) {
        long object = from.getLong();
        int flags = from.get();
        return new LoggedPart(
                object,
                (flags & FIRST) != 0,
                (flags & LAST) != 0,
                (flags & GOES_ON) != 0,
                (flags & OF_TRANSACTION) != 0,
                from.get());
    }
}
