package dev.reknit.runtime.journal;

import java.nio.ByteBuffer;

/**
 * What stands in a record of {@link RecordType#CHECKPOINT}: a record that would stand by itself in a file, or a piece of one. The parts of one
 * checkpoint follow each other; if the last is missing, it is worth nothing.
 *
 * @param object the number of the object
 * @param isFirst whether the checkpoint begins with it
 * @param isLast whether it ends with it
 * @param goesOn whether it has more of the record that the part before it has
 * @param ofUnit whether the checkpoint counts only if a record of {@link RecordType#UNIT} says so
 * @param type of the record in a file
 * @hidden Internal; not part of the API.
 */
public record LoggedPart(long object, boolean isFirst, boolean isLast, boolean goesOn, boolean ofUnit, int type) {
    /** How many bytes stand before the data. */
    static final int BYTES = Long.BYTES + 2;

    private static final int FIRST = 1;
    private static final int LAST = 2;
    private static final int GOES_ON = 4;
    private static final int OF_UNIT = 8;

    void write(ByteBuffer to) {
        to.putLong(object);
        to.put((byte) ((isFirst ? FIRST : 0) | (isLast ? LAST : 0) | (goesOn ? GOES_ON : 0) | (ofUnit ? OF_UNIT : 0)));
        to.put((byte) type);
    }

    /** Reads one; the data remains in the buffer. */
    public static LoggedPart read(ByteBuffer from) {
        long object = from.getLong();
        int flags = from.get();
        return new LoggedPart(
                object,
                (flags & FIRST) != 0,
                (flags & LAST) != 0,
                (flags & GOES_ON) != 0,
                (flags & OF_UNIT) != 0,
                from.get());
    }
}
