package dev.reknit.workflow.internal.history;

import dev.reknit.workflow.internal.StoredRecord;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Reads the payloads of the records of sleeps and messages, and derives the ids of messages and child runs. */
public final class WaitRecords {
    public static final int ID_BYTES = 16;

    private WaitRecords() {}

    /** Returns the payload of a record that has the id and the value of a message. */
    public static byte[] withId(UUID id, byte[] value) {
        return ByteBuffer.allocate(ID_BYTES + value.length)
                .putLong(id.getMostSignificantBits())
                .putLong(id.getLeastSignificantBits())
                .put(value)
                .array();
    }

    /** Returns the id of the message in the payload of a record; null if the payload is not readable. */
    public static @Nullable UUID messageId(byte[] payload) {
        ByteBuffer id = ByteBuffer.wrap(payload);
        return payload.length < ID_BYTES ? null : new UUID(id.getLong(), id.getLong());
    }

    /** Returns when a sleep ends or a wait times out, in epoch milliseconds. */
    public static long dueIn(StoredRecord record) {
        return ByteBuffer.wrap(record.payload()).getLong();
    }

    /** Returns the names and keys of the awaited children, which follow the due time; empty for other waits. */
    public static String awaitedIn(StoredRecord record) {
        int length = record.payload().length - Long.BYTES;
        return length <= 0 ? "" : new String(record.payload(), Long.BYTES, length, StandardCharsets.UTF_8);
    }

    /** Hashes strings with a collision-resistant function, because senders may choose the strings. */
    public static UUID hash(String... parts) {
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            for (String each : parts) {
                ByteBuffer chars = ByteBuffer.allocate(Integer.BYTES + Character.BYTES * each.length());
                chars.putInt(each.length()).asCharBuffer().put(each);
                digest.update(chars.array());
            }
            ByteBuffer hash = ByteBuffer.wrap(digest.digest());
            return new UUID(hash.getLong(), hash.getLong());
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException(impossible);
        }
    }
}
