package dev.reknit.runtime.durable.replica;

import dev.reknit.runtime.durable.format.EncodedRecords;
import dev.reknit.runtime.encoding.FieldNotes;
import dev.reknit.runtime.encoding.RecordSink;
import dev.reknit.runtime.encoding.StateTypes;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * What a {@linkplain dev.reknit.runtime.store.ReplicatedStore.Replica#save replica saves}: the records of a checkpoint, as one array.
 *
 * @param hash of what the journaled calls did
 * @param root the number of the object in the records
 */
public record ReplicaImage(long hash, long root, EncodedRecords records, FieldNotes notes) {
    /** The type of the record that has the notes. */
    private static final int NOTES = 6;

    /** Of what this program has written. */
    static ReplicaImage of(long hash, long root, EncodedRecords records, StateTypes types) {
        return new ReplicaImage(hash, root, records, FieldNotes.of(classes(records), types));
    }

    /** As {@link FieldNotes#check}. */
    void check(StateTypes types) {
        notes.check(classes(records), types);
    }

    private static List<byte[]> classes(EncodedRecords records) {
        List<byte[]> classes = new ArrayList<>();
        records.forEach((type, record) -> {
            if (type == RecordSink.CLASSES) {
                classes.add(record);
            }
        });
        return classes;
    }

    public static ReplicaImage read(byte[] state) {
        ByteBuffer from = ByteBuffer.wrap(state);
        long hash = from.getLong();
        long root = from.getLong();
        EncodedRecords records = new EncodedRecords();
        FieldNotes notes = FieldNotes.NONE;
        while (from.hasRemaining()) {
            int type = from.getInt();
            byte[] record = new byte[from.getInt()];
            from.get(record);
            if (type == NOTES) {
                notes = new FieldNotes(new String(record, StandardCharsets.UTF_8));
            } else {
                records.record(type, record, record.length);
            }
        }
        return new ReplicaImage(hash, root, records, notes);
    }

    public byte[] bytes() {
        byte[] said = notes.text().getBytes(StandardCharsets.UTF_8);
        int[] length = {2 * Long.BYTES + 2 * Integer.BYTES + said.length};
        records.forEach((type, record) -> length[0] = Math.addExact(length[0], 2 * Integer.BYTES + record.length));
        ByteBuffer to = ByteBuffer.allocate(length[0]).putLong(hash).putLong(root);
        records.forEach((type, record) -> to.putInt(type).putInt(record.length).put(record));
        return to.putInt(NOTES).putInt(said.length).put(said).array();
    }
}
