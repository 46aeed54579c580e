package dev.reknit.runtime.encoding;

import dev.reknit.runtime.encoding.EditHistories.Revision;
import dev.reknit.runtime.state.InstanceLock;
import dev.reknit.runtime.state.TrackedCollection;
import dev.reknit.runtime.state.collections.SpliceRecorder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/**
 * Writes the collections and arrays of one {@link GraphEncoding}: as edits if their {@link EditHistory} allows it,
 * otherwise whole. An edit comes from a {@link SpliceRecorder}, at the cost of the change; or else from an {@link
 * ElementDiff} against the previous revision, at the cost of encoding the collection.
 */
final class EditWriter {
    /** A shorter body is not worth the memory of a history. */
    private static final int MIN_BYTES = 512;

    /** A comparison holds several copies of a body, each in one array. */
    private static final long MAX_BYTES = Math.min(1 << 29, Runtime.getRuntime().maxMemory() / 16);

    private final EditHistories histories;
    private final RecordOutput output;
    private final StateWriter to;
    private final InstanceLock lock;
    private final boolean forFile;
    private final long encoding;
    private final List<Revision> revisions = new ArrayList<>();
    private final Map<Object, byte @Nullable []> edited = new IdentityHashMap<>(2);

    EditWriter(EditHistories histories, RecordOutput output, InstanceLock lock, boolean forFile) {
        this.histories = histories;
        this.output = output;
        this.to = output.writer();
        this.lock = lock;
        this.forFile = forFile;
        this.encoding = histories.nextEncoding();
        if (forFile) {
            histories.ofFile = revisions;
        }
    }

    static boolean supports(Serializer serializer) {
        return serializer instanceof ElementsSerializer
                || serializer instanceof EntriesSerializer
                || serializer instanceof ArraySerializer
                || serializer instanceof BitSetSerializer;
    }

    /** Returns whether this encoding has the newest revision of an object already. */
    boolean hasWritten(long number) {
        EditHistory history = revisions.isEmpty() ? null : histories.byNumber.get(number);
        return history != null && history.encoding == encoding;
    }

    /** Returns the objects that were not written whole, each with its body if that was encoded for a comparison. */
    Map<Object, byte @Nullable []> edited() {
        return edited;
    }

    void logged() {
        revisions.forEach(each -> each.committed(false));
    }

    /** Writes a collection that the store does not have. */
    void writeNew(Object collection, long number, Serializer serializer) {
        histories.forget(number);
        writeFirst(collection, number, serializer, true);
    }

    /** Writes a collection that was saved before. If that throws, it is left without a history. */
    void writeChanged(Object collection, long number, Serializer serializer) {
        EditHistory history = histories.byNumber.remove(number);
        PieceTable contents = history == null ? null : history.contents();
        if (history == null || contents == null) {
            writeFirst(collection, number, serializer, false);
            return;
        }
        byte[] body = null;
        try {
            if (!addRecorded(collection, serializer, history, contents)) {
                history.recorder = SpliceRecorder.attach(collection, lock);
                body = output.aside(() -> serializer.write(collection, to));
                PieceTable before = contents;
                contents = new PieceTable(body, serializer.descriptor(), histories.scan);
                addDifference(history, before, contents);
            }
        } catch (StateReadException | Refusal unfit) {
            // Too deeply nested to index, or too long for one array. Any other refusal is thrown again here.
            writeFirst(collection, number, serializer, false);
            return;
        }
        Deque<byte[]> missing = contents.length() > MAX_BYTES ? null : history.missing(forFile);
        if (missing == null) {
            writeWhole(number, history, contents);
            return;
        }
        if (!missing.isEmpty()) {
            EditEntries.writeEdits(number, missing, history.revision(), output);
        }
        edited.put(collection, body);
        keep(number, history);
    }

    private void writeFirst(Object collection, long number, Serializer serializer, boolean isNew) {
        // Before the elements are read: another thread that changes them meanwhile invalidates it.
        SpliceRecorder recorder = SpliceRecorder.attach(collection, lock);
        int type = to.classOf(serializer);
        output.begin(number, type);
        if (!isNew || isLikelyEdited(collection)) {
            output.copyUpTo(MAX_BYTES);
        }
        serializer.write(collection, to);
        byte[] body = output.takeCopy(MIN_BYTES);
        output.end();
        if (body != null) {
            PieceTable contents = new PieceTable(body, serializer.descriptor(), histories.scan);
            EditHistory history = new EditHistory(type, PieceTable.firstRevision(body), contents);
            history.recorder = recorder;
            keep(number, history);
        } else if (recorder != null) {
            SpliceRecorder.distrust(collection);
        }
    }

    /** Binary data is mostly replaced, and most maps are written by key: these get no history until they need one. */
    private static boolean isLikelyEdited(Object collection) {
        if (!(collection instanceof TrackedCollection) || !GraphEncoding.goesByKey(collection)) {
            return !(collection instanceof byte[]);
        }
        Iterator<?> keys = (collection instanceof Map<?, ?> map ? map.keySet() : (Collection<?>) collection).iterator();
        boolean sorted = collection instanceof SortedMap || collection instanceof SortedSet;
        return keys.hasNext() && !Keys.areEqualByBytes(keys.next(), sorted);
    }

    /** Returns false, and leaves the contents unchanged, if no recorder knows all changes. */
    private boolean addRecorded(Object collection, Serializer serializer, EditHistory history, PieceTable contents) {
        SpliceRecorder recorder = history.recorder;
        if (recorder == null || !recorder.isComplete(collection, lock)) {
            return false;
        }
        if (recorder.isEmpty()) {
            return true;
        }
        byte[] edit;
        try {
            edit = output.aside(() -> {
                serializer.writeFields(collection, to);
                to.putCount(recorder.size());
                recorder.drain((index, removed, added) -> EditEntries.writeSplice(
                        index, removed, to, () -> SpliceRecorder.read(collection, index, added, to::putReference)));
            });
        } catch (RuntimeException changedMeanwhile) {
            return false; // If no other thread is the cause, the comparison throws the same.
        }
        if (!recorder.isComplete(collection, lock)) {
            return false;
        }
        contents.apply(edit);
        history.add(edit, contents);
        return true;
    }

    private void addDifference(EditHistory history, PieceTable previous, PieceTable current) {
        ElementBlock before = previous.flatten();
        ElementBlock after = current.flatten();
        if (Arrays.equals(before.bytes, after.bytes)) {
            return;
        }
        byte[] edit = output.aside(() -> {
            to.putBytes(after.bytes, 0, after.offset(0));
            to.putCount(after.count);
            ElementDiff.between(
                    before,
                    after,
                    (index, removed, added) ->
                            EditEntries.writeSplice(index, removed, to, () -> after.write(index, index + added, to)));
        });
        history.add(edit, current);
    }

    /** Continues the history, so that the log can go on with edits while a file with the whole is being written. */
    private void writeWhole(long number, EditHistory history, PieceTable contents) {
        byte[] body = contents.flatten().bytes;
        output.begin(number, history.type);
        int from = 0;
        for (int end : contents.cuts()) {
            if (from > 0) {
                to.between();
            }
            to.putBytes(body, from, end - from);
            from = end;
        }
        output.end();
        if (body.length >= MIN_BYTES && body.length <= MAX_BYTES) {
            EditEntries.writeRevision(number, history.revision(), output);
            keep(number, history);
        }
    }

    private void keep(long number, EditHistory history) {
        history.encoding = encoding;
        revisions.add(new Revision(history, history.count()));
        histories.byNumber.put(number, history);
    }
}
