package dev.reknit.runtime.durable.format;

import dev.reknit.runtime.encoding.stored.RecordSink;
import dev.reknit.runtime.journal.records.CommitRecord;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The records of one checkpoint that follow its header, in memory. Not thread-safe. */
public final class EncodedRecords implements RecordSink {
    /** The type of a record after the objects of a checkpoint, with a call that a cluster had logged but not run. */
    public static final int CLUSTER_CALL = 5;

    private static final int BUFFER_BYTES = 256;

    private final List<Integer> types = new ArrayList<>();
    private final List<byte[]> records = new ArrayList<>();

    /**
     * A reusable buffer, used instead of the lists if the only record is a short record of objects. Null until this
     * instance is first reused. It is a list of one array, so that {@link #objects} can return it without allocating.
     */
    private @Nullable List<byte[]> buffer;

    private int bufferedBytes;

    /** Receives a record. */
    @FunctionalInterface
    public interface Taker {
        void take(int type, byte[] bytes);
    }

    @Override
    public void record(int type, byte[] bytes, int length) {
        if (buffer != null && bufferedBytes == 0 && records.isEmpty() && type == OBJECTS && length <= BUFFER_BYTES) {
            System.arraycopy(bytes, 0, buffer.get(0), 0, length);
            bufferedBytes = length;
        } else {
            unbuffer();
            add(type, bytes, length);
        }
    }

    /** Discards the records, so that the next commit can reuse this instance. */
    public void clear() {
        types.clear();
        records.clear();
        bufferedBytes = 0;
        if (buffer == null) {
            buffer = List.of(new byte[BUFFER_BYTES]);
        }
    }

    private void unbuffer() {
        if (buffer != null && bufferedBytes > 0) {
            add(OBJECTS, buffer.get(0), bufferedBytes);
            bufferedBytes = 0;
        }
    }

    private void add(int type, byte[] bytes, int length) {
        types.add(type);
        records.add(Arrays.copyOf(bytes, length));
    }

    public long bytes() {
        long sum = bufferedBytes;
        for (byte[] each : records) {
            sum += each.length;
        }
        return sum;
    }

    /** Returns the length of the records when they are written as the chunks of a redo record. */
    public long chunkBytes() {
        long sum = bufferedBytes == 0 ? 0 : CommitRecord.chunkBytes(bufferedBytes);
        for (int i = 0; i < records.size(); i++) {
            sum += CommitRecord.chunkBytes(records.get(i).length);
        }
        return sum;
    }

    public void putChunks(ByteBuffer to) {
        if (buffer != null && bufferedBytes > 0) {
            CommitRecord.putChunk(to, OBJECTS, buffer.get(0), bufferedBytes);
        }
        for (int i = 0; i < records.size(); i++) {
            CommitRecord.putChunk(to, types.get(i), records.get(i), records.get(i).length);
        }
    }

    public void forEach(Taker to) {
        unbuffer();
        for (int i = 0; i < records.size(); i++) {
            to.take(types.get(i), records.get(i));
        }
    }

    /** Returns the records with objects, each joined from its chunks. The last may be followed by unused bytes. */
    public List<byte[]> objects() {
        if (buffer != null && records.isEmpty()) {
            return buffer;
        }
        List<byte[]> objects = new ArrayList<>();
        ByteArrayOutputStream leadingChunks = new ByteArrayOutputStream();
        for (int i = 0; i < records.size(); i++) {
            if (types.get(i) == BEGINNING) { // A leading chunk of the next OBJECTS record.
                leadingChunks.writeBytes(records.get(i));
            } else if (types.get(i) == OBJECTS && leadingChunks.size() > 0) {
                leadingChunks.writeBytes(records.get(i));
                objects.add(leadingChunks.toByteArray());
                leadingChunks.reset();
            } else if (types.get(i) == OBJECTS) {
                objects.add(records.get(i));
            }
        }
        return objects;
    }
}
