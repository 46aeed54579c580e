package dev.reknit.cluster;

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
record Answer(long index, byte[] result) {
    /** A longer result of a call in a batch is left out, so that all fit into one message. */
    private static final int MOST_JOINED_BYTES = 1 << 20;

    /** The result of a batch, from those of its calls. */
    static byte[] joined(List<byte[]> results) {
        return Wire.bytes(to -> {
            for (byte[] each : results) {
                Wire.write(each.length > MOST_JOINED_BYTES ? Wire.NOTHING : each, to);
            }
        });
    }

    /** The answer to each call of its entry. */
    List<Answer> split(int calls) {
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

    byte[] bytes() {
        return ByteBuffer.allocate(Long.BYTES + result.length)
                .putLong(index)
                .put(result)
                .array();
    }

    static Answer read(byte[] bytes) {
        return new Answer(ByteBuffer.wrap(bytes).getLong(), Arrays.copyOfRange(bytes, Long.BYTES, bytes.length));
    }
}
