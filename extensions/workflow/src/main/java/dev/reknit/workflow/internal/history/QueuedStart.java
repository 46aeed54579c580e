package dev.reknit.workflow.internal.history;

import dev.reknit.workflow.internal.StoredRecord;
import dev.reknit.workflow.internal.StoredRecord.Kind;
import java.nio.ByteBuffer;
import java.util.UUID;

/**
 * The payload of a message of {@code Workflows.sendOrStart}.
 *
 * @param version of the workflow whose run the message may start
 * @param start the payload of that run's first record
 * @param value what {@code Workflows.receive} decodes
 */
@SuppressWarnings("ArrayRecordComponent") // It is never compared.
public record QueuedStart(int version, byte[] start, byte[] value) {
    private static final String RECORD_NAME = "start by sendOrStart";

    public byte[] encode() {
        return ByteBuffer.allocate(2 * Integer.BYTES + start.length + value.length)
                .putInt(version)
                .putInt(start.length)
                .put(start)
                .put(value)
                .array();
    }

    public static QueuedStart decode(byte[] payload) {
        ByteBuffer bytes = ByteBuffer.wrap(payload);
        int version = bytes.getInt();
        byte[] start = new byte[bytes.getInt()];
        byte[] value = new byte[bytes.remaining() - start.length];
        bytes.get(start).get(value);
        return new QueuedStart(version, start, value);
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
