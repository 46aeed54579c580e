package dev.reknit.runtime.journal.records;

import dev.reknit.runtime.encoding.stored.RecordSink;
import dev.reknit.runtime.journal.StoredArguments;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * A redo record: the changes that one call has made to the objects of one store. {@code docs/reference/format.md} has
 * the layout. The buffers share their bytes with the data that was read.
 *
 * @param millis the time of the commit, in ms since 1970-01-01T00:00Z
 * @param label the {@link #method} in UTF-8
 * @param arguments {@link StoredArguments}; empty unless they were requested
 */
public record CommitRecord(int flags, long millis, ByteBuffer label, List<Section> sections, ByteBuffer arguments) {
    /** Flag: a checkpoint file with the state as of this record follows. */
    public static final int BEFORE_FILE = 1;

    /** Flag: the changes of a deleted object were removed from this record. */
    public static final int PARTLY_ERASED = 2;

    /** The maximum length of an encoded number, in bytes. */
    public static final int NUMBER_BYTES = 10;

    /** The count of numbers that {@link #putHead} (4) and {@link #putSection} (5) write. */
    private static final int HEAD_AND_SECTION_NUMBERS = 4 + 5;

    private static final ByteBuffer EMPTY = ByteBuffer.allocate(0);

    /**
     * The changes of one object. A section has one of three forms. With a root, it contains the changes. Without a root
     * but with a base, they were too large, and are in {@linkplain #spilledAt earlier records} that end at the base.
     * With neither, they were erased.
     *
     * @param object the object's id in the journal
     * @param root the object's number among its own parts; 0 for none
     * @param base with a root, the position of the state that the changes apply to, or 0 if they are the whole state
     * @param hash the hash of the calls that the object has logged as commands
     */
    public record Section(long object, long root, long base, long hash, ByteBuffer data) {
        /** Returns whether the changes are in this record. */
        public boolean isInline() {
            return root != 0;
        }

        /**
         * Returns the end position of the logged checkpoint that holds the changes if they did not fit into this
         * record; otherwise 0.
         */
        public long spilledAt() {
            return isInline() ? 0 : base;
        }

        /** Passes the changes to a sink as snapshot records, each in its own array. */
        public void forEach(RecordSink to) {
            for (ByteBuffer from = data.duplicate(); from.hasRemaining(); ) {
                int type = from.get();
                byte[] bytes = new byte[Math.toIntExact(number(from))];
                from.get(bytes);
                to.record(type, bytes, bytes.length);
            }
        }
    }

    /** Reads a record, and leaves the buffer's position unchanged. */
    public static CommitRecord read(ByteBuffer data) {
        ByteBuffer from = data.duplicate();
        int flags = from.get();
        long millis = number(from);
        ByteBuffer label = block(from);
        Section[] sections = new Section[Math.toIntExact(number(from))];
        for (int i = 0; i < sections.length; i++) {
            sections[i] = new Section(number(from), number(from), number(from), number(from), block(from));
        }
        return new CommitRecord(flags, millis, label, List.of(sections), from);
    }

    /**
     * Returns whether the changes were made by a journaled call, rather than outside of journaled calls or by a
     * rollback.
     */
    public boolean isOfCall() {
        return label.hasRemaining();
    }

    /** Returns the method that was called, such as {@code Ledger.book}; empty if there was none. */
    public String method() {
        return StandardCharsets.UTF_8.decode(label.duplicate()).toString();
    }

    /** Returns whether a flag is set. */
    public boolean has(int flag) {
        return (flags & flag) != 0;
    }

    /**
     * Returns the data of a record without the changes of deleted objects.
     *
     * @return null if the record can stay as it is; an empty buffer if nothing of it remains
     */
    public static @Nullable ByteBuffer erase(ByteBuffer data, LongPredicate isDeleted) {
        CommitRecord record = read(data);
        if (record.sections.stream().noneMatch(each -> isDeleted.test(each.object))) {
            return null;
        }
        if (record.sections.stream().allMatch(each -> isDeleted.test(each.object))) {
            return EMPTY;
        }
        ByteBuffer to = ByteBuffer.allocate(data.remaining());
        byte[] label = record.method().getBytes(StandardCharsets.UTF_8);
        putHead(to, record.flags | PARTLY_ERASED, record.millis, label, record.sections.size());
        for (Section each : record.sections) {
            if (isDeleted.test(each.object)) {
                putSection(to, each.object, /* root= */ 0, /* base= */ 0, /* hash= */ 0, /* length= */ 0);
            } else {
                putSection(to, each.object, each.root, each.base, each.hash, each.data.remaining());
                to.put(each.data);
            }
        }
        return to.flip();
    }

    /** Returns the data of this record with only one section, and without arguments. */
    public ByteBuffer only(Section section) {
        byte[] method = method().getBytes(StandardCharsets.UTF_8);
        ByteBuffer to =
                ByteBuffer.allocate(HEAD_AND_SECTION_NUMBERS * NUMBER_BYTES + method.length + section.data.remaining());
        putHead(to, flags, millis, method, 1);
        putSection(to, section.object, section.root, section.base, section.hash, section.data.remaining());
        return to.put(section.data.duplicate()).flip();
    }

    /** Returns the label of a method that is given as {@code Class.method(parameters)}. */
    public static byte[] labelOf(String method) {
        int parameters = method.indexOf('(');
        String name = parameters < 0 ? method : method.substring(0, parameters);
        // Drop the enclosing classes. A '$' at the very end of the class name is not a separator.
        int lastCharOfClass = name.lastIndexOf('.') - 1;
        int outer = name.lastIndexOf('$', lastCharOfClass - 1);
        return name.substring(outer + 1).getBytes(StandardCharsets.UTF_8);
    }

    /** Writes the fields that precede the sections. */
    public static void putHead(ByteBuffer to, int flags, long millis, byte[] label, int sections) {
        to.put((byte) flags);
        putNumber(to, millis);
        putNumber(to, label.length);
        to.put(label);
        putNumber(to, sections);
    }

    /** Writes the fields of a section that precede its chunks, which take {@code length} bytes. */
    public static void putSection(ByteBuffer to, long object, long root, long base, long hash, long length) {
        putNumber(to, object);
        putNumber(to, root);
        putNumber(to, base);
        putNumber(to, hash);
        putNumber(to, length);
    }

    /** Writes one record of a snapshot as a chunk of a section. */
    public static void putChunk(ByteBuffer to, int type, byte[] bytes, int length) {
        to.put((byte) type);
        putNumber(to, length);
        to.put(bytes, 0, length);
    }

    /** Returns how many bytes {@link #putChunk} writes. */
    public static long chunkBytes(int length) {
        // The type, the length at 7 bits per byte, and the data.
        return 1L + (Integer.SIZE - Integer.numberOfLeadingZeros(length | 1) + 6) / 7 + length;
    }

    /** Writes a number in 1 to {@value #NUMBER_BYTES} bytes. */
    public static void putNumber(ByteBuffer to, long value) {
        long rest = value;
        for (; (rest & ~0x7fL) != 0; rest >>>= 7) {
            to.put((byte) (rest | 0x80));
        }
        to.put((byte) rest);
    }

    /** Reads a number. */
    public static long number(ByteBuffer from) {
        long value = 0;
        for (int shift = 0; ; shift += 7) {
            byte next = from.get();
            value |= (next & 0x7fL) << shift;
            if (next >= 0) {
                return value;
            }
        }
    }

    /** Reads a length, followed by a block of that many bytes. */
    public static ByteBuffer block(ByteBuffer from) {
        int length = Math.toIntExact(number(from));
        ByteBuffer block = from.slice(from.position(), length);
        from.position(from.position() + length);
        return block;
    }
}
