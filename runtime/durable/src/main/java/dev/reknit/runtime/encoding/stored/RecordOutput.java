package dev.reknit.runtime.encoding.stored;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Packs encoded objects into records and passes them to a sink, each preceded by the descriptors of its new classes.
 * Each object is an <i>entry</i>: the caller calls {@link #begin}, writes to {@link #writer}, and calls {@link #end}. A
 * long object continues in further entries of the next records. Not thread-safe.
 */
public final class RecordOutput {
    /** The length at which a record is ended at the next opportunity. */
    static final int LONG = 1 << 18;

    /**
     * The maximum length of a record. A value that cannot be split, such as a long string, spans several records of
     * this length.
     */
    private static final int MAX_LENGTH = 1 << 20;

    private final DescriptorTable table;
    private final RecordSink sink;
    private final ByteOutput to;
    private final ByteOutput descriptorBuffer = new ByteOutput();
    private int classesWritten;

    /** The number of the object that is being written. */
    private long number;

    /** The entry type that continues the object in the next record, if this record becomes too long. */
    private int continuationType;

    /** The offset of the byte reserved for the length of the current entry. The entry's <i>body</i> follows it. */
    private int lengthAt;

    /** The number of bytes of the object's body that are in earlier records. */
    private long earlierBytes;

    /** The chunks of the current object's body that are in earlier records, if the body is being copied. */
    private final List<byte[]> copied = new ArrayList<>();

    /** How many more bytes may be copied; negative if there is no copy. */
    private long copyLimit = -1;

    public RecordOutput(DescriptorTable table, ByteOutput to, RecordSink sink) {
        this.table = table;
        this.sink = sink;
        this.to = to;
        to.cutAt(LONG, this::continueInNextRecord); // The writer runs it between two elements, at that length.
    }

    /** Returns the writer for the contents of the records. */
    public ByteOutput writer() {
        return to;
    }

    public int classesWritten() {
        return classesWritten;
    }

    /** Leaves out the descriptions of the first classes. */
    public void skipClasses(int count) {
        classesWritten = count;
    }

    /**
     * Begins an entry.
     *
     * @param type the number of the object's class, or an entry type of {@link DescriptorTable}
     */
    public void begin(long objectNumber, int type) {
        number = objectNumber;
        earlierBytes = 0;
        continuationType = type == DescriptorTable.CHANGES ? type : DescriptorTable.MORE;
        to.references(0);
        lengthAt = to.putHead(objectNumber, type);
    }

    /** Returns the length of the current object's body, before {@link #end}. */
    public long bodyLength() {
        return earlierBytes + to.length() - lengthAt - 1;
    }

    public void end() {
        to.putLengthAt(lengthAt);
        if (to.length() >= LONG) {
            flush();
        }
    }

    /**
     * Keeps a copy of the current object's body for {@link #takeCopy}, unless it exceeds the given length. An edit
     * history compares the collection with that copy later.
     */
    public void copyUpTo(long maxBytes) {
        copyLimit = maxBytes;
    }

    /** Returns the copy of the body, before {@link #end}; null if there is none, or it is below the given length. */
    public byte @Nullable [] takeCopy(int minBytes) {
        boolean mayReachMinimum = !copied.isEmpty() || to.length() - lengthAt > minBytes;
        if (mayReachMinimum) {
            copyChunk();
        }
        copyLimit = -1;
        if (copied.size() <= 1) {
            return copied.isEmpty() ? null : copied.remove(0);
        }
        ByteBuffer body = ByteBuffer.allocate(
                copied.stream().mapToInt(each -> each.length).sum());
        copied.forEach(body::put);
        copied.clear();
        return body.capacity() < minBytes ? null : body.array();
    }

    /** Adds the body's bytes in the current record to the copy, or discards the copy if it exceeds its limit. */
    private void copyChunk() {
        copyLimit -= to.length() - lengthAt - 1;
        if (copyLimit < 0) {
            copied.clear();
        } else {
            copied.add(Arrays.copyOfRange(to.bytes(), lengthAt + 1, to.length()));
        }
    }

    /** Returns the bytes that an action writes between two objects, and leaves them out of the records. */
    public byte[] aside(Runnable action) {
        int from = to.length();
        to.cutAt(Integer.MAX_VALUE, this::continueInNextRecord); // No record may end within these bytes.
        try {
            action.run();
            return Arrays.copyOfRange(to.bytes(), from, to.length());
        } finally {
            to.cutTo(from);
            to.cutAt(LONG, this::continueInNextRecord);
        }
    }

    /** Ends the record within an object, and continues that object in the next record. */
    private void continueInNextRecord() {
        copyChunk();
        long length = bodyLength();
        int references = to.references(); // begin() resets this count, by which an error names its field.
        to.putLengthAt(lengthAt);
        flush();
        begin(number, continuationType);
        earlierBytes = length;
        to.references(references);
    }

    /** Passes the buffered bytes to the sink. */
    public void flush() {
        int known = table.size();
        if (known > classesWritten) {
            descriptorBuffer.cutTo(0);
            table.write(classesWritten, descriptorBuffer);
            classesWritten = known;
            sink.record(RecordSink.CLASSES, descriptorBuffer.bytes(), descriptorBuffer.length());
        }
        if (to.length() > 0) {
            int from = 0;
            for (; to.length() - from > MAX_LENGTH; from += MAX_LENGTH) {
                sink.record(RecordSink.BEGINNING, Arrays.copyOfRange(to.bytes(), from, from + MAX_LENGTH), MAX_LENGTH);
            }
            byte[] rest = from == 0 ? to.bytes() : Arrays.copyOfRange(to.bytes(), from, to.length());
            sink.record(RecordSink.OBJECTS, rest, to.length() - from);
            to.cutTo(0);
        }
    }
}
