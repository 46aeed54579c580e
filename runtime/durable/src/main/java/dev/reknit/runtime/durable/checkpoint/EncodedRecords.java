package dev.reknit.runtime.durable.checkpoint;

import dev.reknit.runtime.encoding.RecordSink;
import dev.reknit.runtime.journal.CommitRecord;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** The records of one checkpoint behind its header, in memory. For one thread. */
public final class EncodedRecords implements RecordSink {
    private final List<Integer> types = new ArrayList<>();
    private final List<byte[]> records = new ArrayList<>();

    /** Takes one. */
    @FunctionalInterface
    public interface Taker {
        void take(int type, byte[] bytes);
    }

    @Override
    public void record(int type, byte[] bytes, int length) {
        types.add(type);
        records.add(Arrays.copyOf(bytes, length));
    }

    long bytes() {
        long sum = 0;
        for (byte[] each : records) {
            sum += each.length;
        }
        return sum;
    }

    /** Returns their length as the chunks of a redo record. */
    public long chunkBytes() {
        long sum = 0;
        for (int i = 0; i < records.size(); i++) {
            sum += CommitRecord.chunkBytes(records.get(i).length);
        }
        return sum;
    }

    public void putChunks(ByteBuffer to) {
        for (int i = 0; i < records.size(); i++) {
            CommitRecord.putChunk(to, types.get(i), records.get(i), records.get(i).length);
        }
    }

    public void forEach(Taker to) {
        for (int i = 0; i < records.size(); i++) {
            to.take(types.get(i), records.get(i));
        }
    }

    /** Those that have objects, as a whole. */
    public List<byte[]> objects() {
        List<byte[]> objects = new ArrayList<>();
        ByteArrayOutputStream beginning = new ByteArrayOutputStream();
        for (int i = 0; i < records.size(); i++) {
            if (types.get(i) == BEGINNING) {
                beginning.writeBytes(records.get(i));
            } else if (types.get(i) == OBJECTS && beginning.size() > 0) {
                beginning.writeBytes(records.get(i));
                objects.add(beginning.toByteArray());
                beginning.reset();
            } else if (types.get(i) == OBJECTS) {
                objects.add(records.get(i));
            }
        }
        return objects;
    }
}
