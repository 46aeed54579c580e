package dev.reknit.runtime.encoding.write;

import dev.reknit.runtime.encoding.StateReadException;
import dev.reknit.runtime.encoding.jdk.BitSetSerializer;
import dev.reknit.runtime.encoding.jdk.ElementsSerializer;
import dev.reknit.runtime.encoding.jdk.EntriesSerializer;
import dev.reknit.runtime.encoding.serializer.Serializer;
import dev.reknit.runtime.encoding.stored.DescriptorTable;
import dev.reknit.runtime.encoding.stored.EditEntries;
import dev.reknit.runtime.encoding.stored.ElementBlock;
import dev.reknit.runtime.encoding.stored.PieceTable;
import dev.reknit.runtime.encoding.stored.RecordOutput;
import dev.reknit.runtime.encoding.stored.Refusal;
import dev.reknit.runtime.encoding.types.ArraySerializer;
import dev.reknit.runtime.encoding.types.SaveableSerializer;
import dev.reknit.runtime.encoding.types.StateWriter;
import dev.reknit.runtime.state.InstanceLock;
import dev.reknit.runtime.state.collections.SpliceRecorder;
import dev.reknit.runtime.state.collections.StoredKey;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * Writes the collections, arrays and woven objects of one {@link GraphEncoding}: by their changes if their {@link
 * History} allows it, otherwise whole.
 *
 * <p>An object is first written whole, and gets a history if it is large enough. From then on, a woven object is
 * written as its changed fields. For a collection or array, {@link #writeCollection} takes two steps:
 *
 * <ol>
 *   <li>It adds the new changes to the history. They come from the collection's {@link SpliceRecorder} if that has seen
 *       them all, or else from a comparison with the history's encoded copy. With neither, a new history begins.
 *   <li>It writes the edits that readers lack. If those are too long or no longer retained, or if readers do not have
 *       the collection, it writes the whole <i>body</i> (fields and elements) and its revision instead.
 * </ol>
 *
 * <p>The private methods that return a history return the one to keep, or null for none. An encoding for the journal
 * ends with {@link #logged} or {@link #discard}, and {@link #restart} prepares this writer for the next one. An
 * encoding for a file is confirmed by {@link EditHistories#fileWritten}.
 */
final class EditWriter {
    /** The encoded size below which a collection is always written whole, since an edit would hardly be smaller. */
    private static final int MIN_COLLECTION_BYTES = 64;

    /** The encoded size above which a woven object that was saved before gets a history. */
    private static final int MIN_OBJECT_BYTES = 256;

    /**
     * The size from which a collection gets a {@link SpliceRecorder}, which notes its changes as they happen. A smaller
     * collection gets one when it is first compared.
     */
    private static final int MIN_RECORDED = 32;

    private final EditHistories histories;

    /** Begins and ends the entries. */
    private final RecordOutput output;

    /** Writes the values within an entry, into the buffer that {@link #output} passes on. */
    private final StateWriter to;

    private final InstanceLock lock;
    private final EditFinder finder;
    private final boolean forFile;

    /** The id of the current encoding. {@link #write} stamps it on each history, for {@link #hasWritten}. */
    private long encodingId;

    /** The histories whose revisions readers will have once this encoding is committed. */
    private final List<History> writtenHistories = new ArrayList<>();

    /** The result of {@link #edited()}. */
    private final Map<Object, byte @Nullable []> edited = new IdentityHashMap<>(2);

    /** @param forFile whether the encoding is for a checkpoint file, rather than for the journal */
    EditWriter(EditHistories histories, RecordOutput output, StateWriter to, InstanceLock lock, boolean forFile) {
        this.histories = histories;
        this.output = output;
        this.to = to;
        this.lock = lock;
        this.finder = new EditFinder(to, lock);
        this.forFile = forFile;
        this.encodingId = histories.nextEncoding();
        if (forFile) {
            histories.beginFile(writtenHistories);
        }
    }

    static boolean supports(Serializer serializer) {
        return serializer instanceof SaveableSerializer
                || serializer instanceof ElementsSerializer
                || serializer instanceof EntriesSerializer
                || serializer instanceof ArraySerializer
                || serializer instanceof BitSetSerializer;
    }

    /** Returns whether this encoding has all changes of an object already. */
    boolean hasWritten(long number) {
        History history = writtenHistories.isEmpty() ? null : histories.get(number);
        return history != null && history.encoding == encodingId;
    }

    /** Returns the objects that were not written whole, each with its body if that was encoded for a comparison. */
    Map<Object, byte @Nullable []> edited() {
        return edited;
    }

    void restart() {
        encodingId = histories.nextEncoding();
        writtenHistories.clear();
        if (!edited.isEmpty()) {
            edited.clear();
        }
    }

    /** Notes that this encoding is committed to the journal. */
    void logged() {
        for (int i = 0; i < writtenHistories.size(); i++) {
            writtenHistories.get(i).logged();
        }
    }

    /** Discards the edits of this encoding, so that later encodings do not repeat them. */
    void discard() {
        writtenHistories.forEach(each -> histories.forget(each.number));
    }

    /**
     * Writes an object. If writing throws, the object is left without a history.
     *
     * @param isSaved whether the readers of this encoding already have a revision of the object
     */
    void write(Object object, long number, Serializer serializer, boolean isSaved) {
        // An unsaved object can have a history only in a full encoding, which has set all histories aside.
        History before = isSaved ? histories.get(number) : histories.getSetAside(number);
        History after = null;
        try {
            after = serializer instanceof SaveableSerializer
                    ? writeObject(object, number, serializer, isSaved, (FieldHistory) before)
                    : writeCollection(object, number, serializer, isSaved, (EditHistory) before);
        } finally {
            if (after == null) {
                histories.forget(number);
            }
        }
        if (after != null) {
            histories.put(after);
            after.encoding = encodingId;
            after.encoded(forFile);
            writtenHistories.add(after);
        }
    }

    /**
     * Writes some elements of a saved array. Returns false if the array must be {@linkplain #write compared} instead.
     * That is always so for a checkpoint file, since the comparison finds the writes that no barrier has seen. The
     * history may already have the edit then, which is harmless, since the comparison continues from it.
     */
    boolean writeElements(Object array, long number, Collection<?> indexes) {
        if (forFile || !(histories.get(number) instanceof EditHistory history)) {
            return false;
        }
        int[] sorted = new int[indexes.size()];
        int count = 0;
        for (Object each : indexes) {
            sorted[count++] = (Integer) each;
        }
        Arrays.sort(sorted);
        // The history is not stamped with the encoding's id, since other elements may have changed too.
        writtenHistories.add(history);
        finder.addElements(array, to.formOf(array.getClass()).descriptor().contents(), sorted, history);
        try {
            PieceTable _ = history.updateCopy(); // The next checkpoint needs the updated copy.
        } catch (StateReadException tooDeeplyNested) {
            histories.forget(number);
            return false;
        }
        history.encoded(/* forFile= */ false);
        return history.writeMissing(/* forFile= */ false, output);
    }

    // ---- woven objects

    /** Writes the changed fields of a woven object, or all of them if readers have no earlier revision. */
    private @Nullable History writeObject(
            Object object, long number, Serializer serializer, boolean isSaved, @Nullable FieldHistory before) {
        int from = to.length();
        if (before == null) {
            output.begin(number, to.classOf(serializer));
            serializer.write(object, to);
            if (output.bodyLength() <= (isSaved ? MIN_OBJECT_BYTES : EditHistories.MIN_UNCHANGED_BYTES)) {
                output.end();
                return null;
            }
            to.cutTo(from); // Large enough for a history: discard the bytes, and write it again field by field.
        }
        FieldHistory history = before == null ? new FieldHistory(number, serializer.descriptor()) : before;
        FieldValues values = histories.read(object, serializer);
        try {
            if (isSaved && history.base(forFile) != History.NONE) {
                writeFields(history, values);
                edited.put(object, null);
            } else {
                output.begin(number, to.classOf(serializer));
                history.writeAll(values, to);
                output.end();
            }
        } finally {
            values.release();
        }
        return history;
    }

    private void writeFields(FieldHistory history, FieldValues values) {
        int from = to.length();
        output.begin(history.number, DescriptorTable.CHANGES);
        to.putByte(EditEntries.FIELDS);
        history.writeChanged(history.base(forFile), values, to);
        if (output.bodyLength() > 1) { // More than the byte for the kind, so a field has changed.
            output.end();
        } else {
            to.cutTo(from);
        }
    }

    // ---- collections and arrays

    private @Nullable History writeCollection(
            Object collection, long number, Serializer serializer, boolean isSaved, @Nullable EditHistory history) {
        if (history == null) {
            return writeWithNewHistory(collection, number, serializer, isSaved);
        }
        // If the recorder has seen all changes, write the edits that readers lack, or else the whole collection.
        boolean isRecorded = finder.addRecorded(collection, serializer, history);
        if (isRecorded) {
            boolean isWrittenAsEdits = isSaved && history.writeMissing(forFile, output);
            if (isWrittenAsEdits) {
                edited.put(collection, null);
                return history;
            }
            return writeRecordedWhole(collection, serializer, history);
        }
        // Otherwise find the changes by comparison, and make the same choice.
        PieceTable contents = addByComparison(collection, serializer, history);
        if (contents == null) {
            return writeWithNewHistory(collection, number, serializer, isSaved);
        }
        boolean isWrittenAsEdits = isSaved && history.writeMissing(forFile, output);
        if (isWrittenAsEdits) {
            edited.put(collection, contents.body());
            return history;
        }
        writeWhole(number, serializer, contents);
        return writeRevision(history, contents.length());
    }

    /**
     * Adds the changes that a comparison finds, and returns the new body; null if there is no earlier revision to
     * compare with.
     */
    private @Nullable PieceTable addByComparison(Object collection, Serializer serializer, EditHistory history) {
        int from = to.length();
        try {
            PieceTable before = history.updateCopy();
            if (before == null) {
                return null;
            }
            // Attach the recorder before reading the elements, so that a concurrent change by another thread
            // invalidates the recorder.
            history.recorder = SpliceRecorder.attach(collection, /* minSize= */ 0, lock);
            // Encode the collection without adding it to the output.
            byte[] body = output.aside(() -> serializer.write(collection, to));
            if (body.length > EditHistory.MAX_BYTES) {
                return null;
            }
            PieceTable contents = new PieceTable(body, serializer.descriptor(), histories.valueSkipper);
            ElementBlock _ = contents.flatten(); // Throws now if the elements cannot be indexed.
            finder.addDifference(before, contents, history);
            return contents;
        } catch (StateReadException | Refusal unfit) {
            // The collection is too deeply nested to index, or too long for one array. If the cause is anything else,
            // writing the collection whole throws the exception again.
            to.cutTo(from);
            return null;
        }
    }

    /** Writes a collection whole, and starts a history if that is worthwhile. */
    private @Nullable History writeWithNewHistory(
            Object collection, long number, Serializer serializer, boolean isSaved) {
        SpliceRecorder recorder = SpliceRecorder.attach(collection, MIN_RECORDED, lock);
        // A new map or set that logs its changed keys needs no history, since its changes will be written by key.
        boolean isSavedByKey = !isSaved && StoredKey.isLogged(collection);
        // A saved collection is here because it has changed, so it gets a history from a smaller size on, and a copy.
        int minBytes = isSaved ? MIN_COLLECTION_BYTES : EditHistories.MIN_UNCHANGED_BYTES;
        output.begin(number, to.classOf(serializer));
        boolean keepsCopy = isSaved || (!isSavedByKey && histories.reserveCopy(collection));
        if (keepsCopy) {
            output.copyUpTo(EditHistory.MAX_BYTES); // The output copies the body while it is written.
        }
        serializer.write(collection, to);
        long length = output.bodyLength();
        byte[] body = output.takeCopy(minBytes); // Null unless a copy was requested, and is within both limits.
        output.end();
        if (isSavedByKey || length < minBytes) {
            if (recorder != null) {
                SpliceRecorder.distrust(collection); // Stops the recorder, whose splices no history would take.
            }
            return null;
        }
        return startHistory(number, serializer, recorder, body, length);
    }

    /** Starts the history of a collection that was just written whole. {@code body} is a copy of its bytes, if any. */
    private @Nullable History startHistory(
            long number,
            Serializer serializer,
            @Nullable SpliceRecorder recorder,
            byte @Nullable [] body,
            long length) {
        // Readers assume the body's checksum as its revision. Without a copy to hash, declare a random one.
        EditHistory history = new EditHistory(
                number, body == null ? ThreadLocalRandom.current().nextInt() : PieceTable.firstRevision(body));
        history.recorder = recorder;
        if (body == null) {
            return writeRevision(history, length);
        }
        history.noteLength(length);
        history.keepCopy(new PieceTable(body, serializer.descriptor(), histories.valueSkipper));
        return history;
    }

    /** Writes a live collection whole, as the revision that its recorder has led to. */
    private @Nullable History writeRecordedWhole(Object collection, Serializer serializer, EditHistory history) {
        output.begin(history.number, to.classOf(serializer));
        serializer.write(collection, to);
        long length = output.bodyLength();
        output.end();
        // If another thread has changed the collection meanwhile, the written bytes may match no revision.
        boolean unchanged = Objects.requireNonNull(history.recorder).isComplete(collection, lock);
        return unchanged ? writeRevision(history, length) : null;
    }

    /** Writes the body that a comparison has encoded, in the same chunks. */
    private void writeWhole(long number, Serializer serializer, PieceTable contents) {
        output.begin(number, to.classOf(serializer));
        int from = 0;
        for (int end : contents.cuts()) {
            if (from > 0) {
                to.between();
            }
            to.putBytes(contents.body(), from, end - from);
            from = end;
        }
        output.end();
    }

    /**
     * Writes the revision after the whole collection, so that the journal can continue with edits regardless of the
     * checkpoint file.
     */
    private @Nullable History writeRevision(EditHistory history, long length) {
        if (length < MIN_COLLECTION_BYTES) {
            return null;
        }
        history.noteLength(length);
        EditEntries.writeRevision(history.number, history.revision(), output);
        return history;
    }
}
