package dev.reknit.workflow.internal.history;

import dev.reknit.workflow.internal.StoredRecord;
import dev.reknit.workflow.internal.StoredRecord.Kind;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.UUID;

/**
 * The payload of a message of {@code Workflows.sendOrStart}.
 *
 * @param version of the workflow whose run the message may start
 * @param tenant of the sender; empty for none. 0.1.0-M12 cannot decode a message with one, and so starts no run
 * @param start the payload of that run's first record
 * @param value what {@code Workflows.receive} decodes
 */
@SuppressWarnings("ArrayRecordComponent") // It is never compared.
public record QueuedStart(int version, String tenant, byte[] start, byte[] value) {
    private static final String RECORD_NAME = "start by sendOrStart";

    public byte[] encode() {
        byte[] name = tenant.getBytes(StandardCharsets.UTF_8);
        ByteBuffer bytes = ByteBuffer.allocate(
                        (name.length == 0 ? 2 : 3) * Integer.BYTES + name.length + start.length + value.length)
                .putInt(version);
        if (name.length > 0) {
            bytes.putInt(-name.length).put(name);
        }
        return bytes.putInt(start.length).put(start).put(value).array();
    }

    public static QueuedStart decode(byte[] payload) {
        ByteBuffer bytes = ByteBuffer.wrap(payload);
        int version = bytes.getInt();
        byte[] name = new byte[bytes.getInt(bytes.position()) < 0 ? -bytes.getInt() : 0];
        byte[] start = new byte[bytes.get(name).getInt()];
        byte[] value = new byte[bytes.remaining() - start.length];
        bytes.get(start).get(value);
        return new QueuedStart(version, new String(name, StandardCharsets.UTF_8), start, value);
    }

    /**
     * Returns the second record of a run that a message starts, which has the id of that message. A release that cannot
     * read queues takes it for a code change that it lacks, and leaves the run to other processes.
     */
    public static StoredRecord record(long time, UUID message) {
        byte[] id = WaitRecords.withId(message, new byte[0]);
        return new StoredRecord(/* index= */ 1, /* position= */ 0, Kind.PATCH, RECORD_NAME, time, 0, "", id);
    }

    public static boolean is(StoredRecord record) {
        return record.kind() == Kind.PATCH && record.name().equals(RECORD_NAME);
    }
}
