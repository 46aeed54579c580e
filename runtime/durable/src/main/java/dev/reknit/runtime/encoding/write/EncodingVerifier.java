package dev.reknit.runtime.encoding.write;

import dev.reknit.runtime.encoding.stored.ByteInput;
import dev.reknit.runtime.encoding.stored.DescriptorTable;
import dev.reknit.runtime.encoding.stored.RecordSink;
import dev.reknit.runtime.encoding.types.Saveable;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Verifies that objects still match the bytes that a {@link GraphEncoding} wrote for them. Tracking of an object starts
 * when it is encoded, so a concurrent write may be neither reported nor encoded. Comparing each object once more closes
 * that race. The caller holds the graph's lock, and may verify in several steps.
 *
 * <p>The caller calls {@link #verifyKeys}, and then {@link #goOn} until {@link #isDone}. The objects are listed in the
 * order in which they were written, so the list and the records are read side by side: each object is encoded again
 * into the table's scratch buffer, and compared with the next whole entry. Even a skipped object must therefore consume
 * its entry. The hash of the new bytes is kept as the fingerprint against which later changes are detected.
 */
public final class EncodingVerifier {
    private final ObjectTable table;
    private final List<Object> objects;
    private List<byte[]> records = List.of();
    private final List<WrittenKeys> keys;
    /** The objects of which only the changes (edits) were written, each with its full encoding if one was made. */
    private final Map<Object, byte @Nullable []> edited;

    private int objectIndex;
    private int recordIndex;
    /** The current record. Each <i>entry</i> in it has an object's number, its class, a length and the bytes. */
    private ByteInput in = new ByteInput(new byte[0], 0, 0);

    /**
     * Creates a verification that has not begun.
     *
     * @param objects the result of {@link GraphEncoding#written}
     * @param keys the keys that were written individually
     * @param edited the result of {@link EditWriter#edited}
     */
    EncodingVerifier(
            ObjectTable table, List<Object> objects, List<WrittenKeys> keys, Map<Object, byte @Nullable []> edited) {
        this.edited = edited;
        this.keys = keys;
        this.table = table;
        this.objects = objects;
    }

    /**
     * Starts over.
     *
     * @param written the records of type {@link RecordSink#OBJECTS}; the last may be followed by unused bytes
     */
    void begin(List<byte[]> written) {
        if (records != written) { // Only avoids a redundant store.
            records = written;
        }
        objectIndex = 0;
        recordIndex = 0;
        in.end = 0; // Makes nextEntry move to the first record.
    }

    /** Returns whether all objects have been verified. */
    public boolean isDone() {
        return objectIndex == objects.size();
    }

    /**
     * Verifies the individually written keys, unless that is already done.
     *
     * @param changed receives the collection and the key of each entry that differs
     */
    public void verifyKeys(BiConsumer<Object, @Nullable Object> changed) {
        for (int i = 0; i < keys.size(); i++) {
            keys.get(i).compare(changed);
        }
        keys.clear();
    }

    /**
     * Verifies the next objects.
     *
     * @param bytes the approximate number of bytes to compare
     * @param isKnownToDiffer selects the objects that are already known to have changed, which are skipped
     * @param changed receives the objects that differ from their written bytes
     */
    public void goOn(long bytes, Predicate<Object> isKnownToDiffer, Consumer<Object> changed) {
        for (long left = bytes; left > 0 && !isDone(); ) {
            Object next = objects.get(objectIndex++);
            boolean isSkipped = isKnownToDiffer.test(next);
            boolean isEdited = !edited.isEmpty() && edited.containsKey(next);
            long result = isEdited ? compareEdited(next, isSkipped) : compare(next, isSkipped);
            if (isMismatch(result) && !isSkipped) {
                changed.accept(next);
            }
            left -= Math.abs(result) + 1; // Each object costs at least 1.
        }
    }

    /**
     * Packs the result of a comparison into one number, whose magnitude is about the number of bytes compared. It is
     * negative if they differ.
     */
    private static long result(boolean same, int bytes) {
        return same ? bytes : -1L - bytes;
    }

    private static boolean isMismatch(long result) {
        return result < 0;
    }

    /** Compares an object with the next whole entry and its continuations, and returns the {@link #result}. */
    private long compare(Object next, boolean isSkipped) {
        int type = nextEntry();
        // Entries with changes are verified by verifyKeys and compareEdited.
        while (type == DescriptorTable.CHANGES) {
            skipEntry();
            type = nextEntry();
        }
        TrialEncoding trial = table.trial();
        boolean same = !isSkipped && trial.write(next); // Writing fails if the object cannot be saved.
        int compared = 0;
        do {
            int length = in.count();
            int from = in.skip(length);
            same = same && trial.hasAt(compared, in.bytes, from, from + length);
            compared += length;
        } while (enterContinuation());
        same = same && compared == trial.length();
        if (!isSkipped) {
            table.storeFingerprint(next);
        }
        return result(same, compared);
    }

    /**
     * Like {@link #compare}, for an object that was written as edits, and so has no whole entry. A woven object is
     * compared with the fields in its history, and a collection with its full encoding, its <i>body</i>.
     */
    private long compareEdited(Object next, boolean isSkipped) {
        byte[] body = edited.remove(next);
        if (!isSkipped
                && next instanceof Saveable
                && table.histories().get(table.number(next)) instanceof FieldHistory fields) {
            // A later ReflectiveWriteScan examines only objects that have a fingerprint.
            if (!table.fingerprints().has(fields.number) && table.trial().write(next)) {
                table.storeFingerprint(next);
            }
            return result(table.histories().matches(next, fields), /* bytes= */ 0);
        }
        // Without a body, the edits came from a SpliceRecorder, which detects concurrent writes itself.
        if (body == null || isSkipped) {
            return result(/* same= */ true, /* bytes= */ 0);
        }
        TrialEncoding trial = table.trial();
        boolean same = trial.write(next) && trial.length() == body.length && trial.hasAt(0, body, 0, body.length);
        table.storeFingerprint(next);
        return result(same, body.length);
    }

    /** Moves to the next entry, and returns its type: a class number, or a constant of {@link DescriptorTable}. */
    private int nextEntry() {
        while (in.atEnd()) {
            byte[] bytes = records.get(recordIndex++);
            in.bytes = bytes;
            in.at = 0;
            in.end = bytes.length;
        }
        long _ = in.number(); // Skips the number of the object.
        return in.count();
    }

    private void skipEntry() {
        int _ = in.skipBlock();
    }

    /**
     * Moves to the continuation of the current object, if there is one. A continuation is always first in its record.
     */
    private boolean enterContinuation() {
        if (!in.atEnd() || recordIndex == records.size()) {
            return false;
        }
        byte[] bytes = records.get(recordIndex);
        ByteInput next = new ByteInput(bytes, 0, bytes.length);
        long _ = next.number();
        if (next.count() != DescriptorTable.MORE) {
            return false;
        }
        recordIndex++;
        in = next;
        return true;
    }
}
