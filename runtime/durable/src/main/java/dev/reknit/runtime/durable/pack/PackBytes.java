package dev.reknit.runtime.durable.pack;

import dev.reknit.runtime.journal.records.CommitRecord;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** A growing buffer for the variable-length values of a {@link Pack}, and the methods that read them. */
final class PackBytes {
    private ByteBuffer buffer = ByteBuffer.allocate(128);

    /** Appends an integer in a variable-length encoding. Instance methods write; their static counterparts read. */
    PackBytes number(long value) {
        CommitRecord.putNumber(reserve(CommitRecord.NUMBER_BYTES), value);
        return this;
    }

    static long number(ByteBuffer from) {
        return CommitRecord.number(from);
    }

    static int count(ByteBuffer from) {
        return Math.toIntExact(number(from));
    }

    PackBytes bytes(ByteBuffer bytes) {
        number(bytes.remaining()).reserve(bytes.remaining()).put(bytes.duplicate());
        return this;
    }

    static ByteBuffer slice(ByteBuffer from) {
        return CommitRecord.block(from);
    }

    PackBytes text(String text) {
        return bytes(encode(text));
    }

    PackBytes identity(Identity identity) {
        String key = identity.key();
        number(identity.flag()).text(identity.name());
        return key == null ? this : text(key);
    }

    static ByteBuffer encode(String text) {
        return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    static String decode(ByteBuffer text) {
        return new String(copy(text), StandardCharsets.UTF_8);
    }

    static byte[] copy(ByteBuffer data) {
        byte[] bytes = new byte[data.remaining()];
        data.get(data.position(), bytes);
        return bytes;
    }

    /** Returns the buffer, grown if necessary to take the given number of further bytes. */
    ByteBuffer reserve(int bytes) {
        if (buffer.remaining() < bytes) {
            buffer = ByteBuffer.allocate(Math.addExact(buffer.position(), Math.max(bytes, buffer.position() / 2)))
                    .put(buffer.flip());
        }
        return buffer;
    }

    int size() {
        return buffer.position();
    }

    /** Returns the contents, and empties this buffer. The returned contents are valid until the next write. */
    ByteBuffer take() {
        ByteBuffer contents = buffer.slice(0, size());
        buffer.clear();
        return contents;
    }
}
