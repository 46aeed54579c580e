package dev.reknit.runtime.durable.replica;

import dev.reknit.runtime.durable.format.EncodedRecords;
import dev.reknit.runtime.encoding.read.FieldNotes;
import dev.reknit.runtime.encoding.stored.RecordSink;
import dev.reknit.runtime.encoding.types.StateTypes;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * The {@linkplain dev.reknit.runtime.store.ReplicatedStore.Replica#save saved state} of a replicated object: the
 * records of a full checkpoint in one array.
 *
 * @param hash the journal's hash of the calls so far
 * @param root the number of the object in the records
 * @param notes describe renamed and retained fields to members that run another version of the application
 * @param labels identify the parts in the fingerprints by which members compare a call's effects. Earlier releases
 *     cannot read labels, but there are none until a fingerprint has been taken
 */
public record ReplicaImage(long hash, long root, EncodedRecords records, FieldNotes notes, byte[] labels) {
    /**
     * The type of the record with the field notes. It and the next type supplement the record types of
     * {@link RecordSink}.
     */
    private static final int NOTES = 6;

    private static final int LABELS = 7;

    /** Creates the image of records that this process has written. */
    static ReplicaImage of(long hash, long root, EncodedRecords records, StateTypes types, byte[] labels) {
        return new ReplicaImage(hash, root, records, FieldNotes.of(classes(records), types), labels);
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
        byte[] labels = {};
        while (from.hasRemaining()) {
            int type = from.getInt();
            byte[] record = new byte[from.getInt()];
            from.get(record);
            if (type == NOTES) {
                notes = new FieldNotes(new String(record, StandardCharsets.UTF_8));
            } else if (type == LABELS) {
                labels = record;
            } else {
                records.record(type, record, record.length);
            }
        }
        return new ReplicaImage(hash, root, records, notes, labels);
    }

    public byte[] bytes() {
        byte[] noteBytes = notes.text().getBytes(StandardCharsets.UTF_8);
        int labelRecordBytes = labels.length == 0 ? 0 : 2 * Integer.BYTES + labels.length;
        int[] length = {2 * Long.BYTES + 2 * Integer.BYTES + noteBytes.length + labelRecordBytes};
        records.forEach((type, record) -> length[0] = Math.addExact(length[0], 2 * Integer.BYTES + record.length));
        ByteBuffer to = ByteBuffer.allocate(length[0]).putLong(hash).putLong(root);
        records.forEach((type, record) -> to.putInt(type).putInt(record.length).put(record));
        if (labels.length > 0) {
            to.putInt(LABELS).putInt(labels.length).put(labels);
        }
        return to.putInt(NOTES).putInt(noteBytes.length).put(noteBytes).array();
    }
}
