package dev.reknit.cluster.internal.protocol;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * What the leader says of an entry to the member that has sent it.
 *
 * @param index of the entry
 * @param result what the call returned, encoded; empty if the leader does not say: the call threw, the leader has no such object, or has made the call before. The member
 *     learns it when it makes the call itself. For a {@link Command.Batch}, that of each call behind its length
 */
public record Answer(long index, byte[] result) {
    /** A longer result of a call in a batch is left out, so that all fit into one message. */
    private static final int MAX_JOINED_BYTES = 1 << 20;

    /** The result of a batch, from those of its calls. */
    public static byte[] joined(List<byte[]> results) {
        return Wire.bytes(to -> {
            for (byte[] each : results) {
                Wire.write(each.length > MAX_JOINED_BYTES ? Wire.NOTHING : each, to);
            }
        });
    }

    /** The answer to each call of its entry. */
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
