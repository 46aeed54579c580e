package dev.reknit.cluster.internal.protocol;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The leader's reply to the member that has sent an entry.
 *
 * @param index of the entry; for the calls of another member, a committed entry at or after their decisions
 * @param result the encoded result of a call; empty if the leader does not have it. For a {@link Command.Batch}, the
 *     result of each command, prefixed by its length
 */
public record Answer(long index, byte[] result) {
    /**
     * The size limit for the result of one call in a batch. A longer result is omitted, so that all results fit into
     * one message.
     */
    private static final int MAX_JOINED_BYTES = 1 << 20;

    /** Joins the results of the commands of a batch. */
    public static byte[] joined(List<byte[]> results) {
        return Wire.bytes(to -> {
            for (byte[] each : results) {
                Wire.write(each.length > MAX_JOINED_BYTES ? Wire.NOTHING : each, to);
            }
        });
    }

    /** Splits this answer into one answer for each command of its log entry. */
    public List<Answer> split(int calls) {
        if (calls == 1) {
            return List.of(this);
        }
        return Wire.read(result, from -> {
            List<Answer> all = new ArrayList<>();
            while (all.size() < calls) {
                all.add(new Answer(index, Wire.readBytes(from)));
            }
            return all;
        });
    }

    public byte[] bytes() {
        return ByteBuffer.allocate(Long.BYTES + result.length)
                .putLong(index)
                .put(result)
                .array();
    }

    public static Answer read(byte[] bytes) {
        return new Answer(ByteBuffer.wrap(bytes).getLong(), Arrays.copyOfRange(bytes, Long.BYTES, bytes.length));
    }
}
