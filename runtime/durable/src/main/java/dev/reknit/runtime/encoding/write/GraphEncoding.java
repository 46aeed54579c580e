package dev.reknit.runtime.encoding.write;

import dev.reknit.StateCaptureException;
import dev.reknit.runtime.encoding.serializer.Serializer;
import dev.reknit.runtime.encoding.stored.DescriptorTable;
import dev.reknit.runtime.encoding.stored.Numbering;
import dev.reknit.runtime.encoding.stored.RecordOutput;
import dev.reknit.runtime.encoding.stored.RecordSink;
import dev.reknit.runtime.encoding.stored.Refusal;
import dev.reknit.runtime.encoding.types.ObjectQueue;
import dev.reknit.runtime.encoding.types.OmittedFields;
import dev.reknit.runtime.encoding.types.ReferencePath;
import dev.reknit.runtime.encoding.types.Serializers;
import dev.reknit.runtime.encoding.types.StateWriter;
import dev.reknit.runtime.state.InstanceLock;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Encodes one checkpoint of an object graph as records: the reachable objects that the {@link ObjectTable} does not
 * have as saved, and the saved objects that have changed. The caller holds the graph's lock. An instance is used once,
 * unless it is {@linkplain #restart restarted}. If the records do not become durable, the next encoding must write all
 * {@linkplain #written written} objects again.
 *
 * <p>The calling order is:
 *
 * <ol>
 *   <li>{@link #forLog}, {@link #forFile} or a constructor begins the encoding.
 *   <li>{@link #root} writes the root unless it is saved. For an incremental encoding, the caller then passes each
 *       changed object to {@code changed}. Writing a reference queues its target if that is unsaved, and each of these
 *       calls empties the queue, so new objects need not be reported.
 *   <li>{@link #finish} flushes the records, which the caller then stores.
 *   <li>For the journal, {@link #logged} or {@link #discard} reports the outcome. The table has counted the new objects
 *       as saved since they were queued.
 *   <li>{@link #verifier} returns the verification that finds writes which other threads have made meanwhile.
 * </ol>
 */
public final class GraphEncoding {
    /** The maximum number of objects written by an encoding that {@link #isReusable}. */
    public static final int REUSABLE_OBJECTS = 16;

    private static final int REUSABLE_BYTES = 1 << 10;

    private final ObjectTable table;
    private final RecordOutput output;
    /**
     * Writes the values of objects into the buffer of {@link #output}, and queues the new objects that they refer to.
     */
    private final StateWriter to;

    /** The keys of each map or set that was written by key. The verification shares this list, and empties it. */
    private final List<WrittenKeys> keyedChanges = new ArrayList<>();

    /** A bit for each of the {@link #written} objects, set if the object had been saved before. */
    private final BitSet rewritten = new BitSet();

    /** Writes <i>edits</i>, the changed ranges of a collection; null to write collections only whole or by key. */
    private @Nullable EditWriter edits;

    private @Nullable EncodingVerifier verification;

    /** The object whose encoding has failed. */
    private @Nullable Object refused;

    /** The start of the path in an error message. Weak, since the encoding of a durable object is reused. */
    private @Nullable WeakReference<Object> firstRoot;

    /** The instances for {@link #keyedChanges}, each at the same index there. They are kept for the next restart. */
    private final List<WrittenKeys> keyedChangesPool = new ArrayList<>(0);

    /** Begins an incremental encoding of the changes since the previous one. */
    public GraphEncoding(ObjectTable table, RecordSink sink) {
        this(table, sink, /* whole= */ false);
    }

    /**
     * Begins an encoding.
     *
     * @param whole true for a full encoding, in which no object counts as saved
     */
    public GraphEncoding(ObjectTable table, RecordSink sink, boolean whole) {
        this.table = table;
        if (whole) {
            table.beginAnew(); // Marks all objects as unsaved.
        } else {
            table.histories().dropSetAside(); // A full encoding that failed may have left its former histories.
        }
        to = new StateWriter(table.classes(), table);
        output = new RecordOutput(table.classes(), to, sink);
        to.queue().keep(); // The queue also serves as the list of written objects.
    }

    /**
     * Begins an encoding for the journal, which writes collections and arrays as edits. Call {@link #logged} once it is
     * committed. The next checkpoint file must also include the objects {@linkplain #written written} here.
     *
     * @param lock the graph's lock
     */
    public static GraphEncoding forLog(ObjectTable table, RecordSink sink, boolean whole, InstanceLock lock) {
        GraphEncoding encoding = new GraphEncoding(table, sink, whole).withEdits(lock, /* forFile= */ false);
        encoding.output.skipClasses(table.classesInLog()); // Earlier commits have described these classes.
        return encoding;
    }

    /**
     * Begins an encoding for a checkpoint file, which builds on earlier files only. Call
     * {@link ObjectTable#fileWritten} once the file is durable.
     */
    public static GraphEncoding forFile(ObjectTable table, RecordSink sink, boolean whole, InstanceLock lock) {
        return new GraphEncoding(table, sink, whole).withEdits(lock, /* forFile= */ true);
    }

    private GraphEncoding withEdits(InstanceLock lock, boolean forFile) {
        edits = new EditWriter(table.histories(), output, to, lock, forFile);
        return this;
    }

    /** Returns whether the buffers are small enough to be kept for the next commit. */
    public boolean isReusable() {
        return to.bytes().length <= REUSABLE_BYTES && to.queue().size() + keyedChangesPool.size() <= REUSABLE_OBJECTS;
    }

    /**
     * Begins the next encoding {@linkplain #forLog for the journal}. The {@linkplain #verifier verification} of the
     * previous one must be complete.
     */
    public void restart() {
        table.histories().dropSetAside();
        to.queue().forget();
        rewritten.clear();
        output.skipClasses(table.classesInLog());
        Objects.requireNonNull(edits).restart();
    }

    /** Returns the changed object that leads to a value which cannot be saved; null if there is none. */
    public @Nullable Object refused() {
        return refused;
    }

    /** Notes that the records are committed to the journal, so that later edits there build on them. */
    public void logged() {
        table.classesInLog(output.classesWritten());
        if (edits != null) {
            edits.logged();
        }
    }

    /** Notes that the records were not committed: the new objects are unsaved again, and the edits are forgotten. */
    public void discard() {
        if (edits != null) {
            edits.discard();
        }
        forEachNew(each -> table.forget(table.number(each)));
    }

    /** Passes each written object that was not saved before to an action. */
    public void forEachNew(Consumer<Object> action) {
        for (int i = rewritten.nextClearBit(0); i < to.queue().size(); i = rewritten.nextClearBit(i + 1)) {
            action.accept(to.queue().at(i));
        }
    }

    /**
     * Writes an object and the objects reachable from it, unless they are already saved.
     *
     * @return the object's number
     * @throws StateCaptureException if a value cannot be saved. The message names the path to the value, and the
     *     records passed to the sink must be discarded
     */
    public long root(Object root) {
        if (firstRoot == null) {
            firstRoot = new WeakReference<>(root);
        }
        long savedNumber = table.find(root);
        if (savedNumber != 0) {
            return savedNumber;
        }
        long number = table.add(root);
        to.queue().add(root, number);
        writeQueued(root, /* isSaved= */ false);
        return number;
    }

    /**
     * Writes a saved object again, or its edits. An unsaved object is skipped: if it belongs to the graph, it is
     * written through the changed object that refers to it.
     *
     * @throws StateCaptureException as {@link #root} does
     */
    public void changed(Object object) {
        long savedNumber = table.find(object);
        if (savedNumber != 0 && (edits == null || !edits.hasWritten(savedNumber))) {
            table.watch(object, savedNumber); // From now on, its next write is reported again.
            rewritten.set(to.queue().size());
            to.queue().add(object, savedNumber);
            writeQueued(object, /* isSaved= */ true);
        }
        // A change through a view is a change of the collection that the view shows.
        Object backing = Serializers.of(object).shown(object);
        if (backing != null) {
            changed(backing);
        }
    }

    /**
     * Writes some keys of a saved map or set, or some elements of a saved array. Falls back to {@link #changed(Object)}
     * where that is not possible.
     *
     * @param keys {@linkplain Keys#token tokens} of present or removed keys, or array indexes
     * @throws StateCaptureException as {@link #root} does
     */
    public void changed(Object collection, Collection<?> keys) {
        long savedNumber = table.find(collection);
        if (savedNumber == 0) {
            return;
        }
        boolean isWritten;
        try {
            isWritten = collection.getClass().isArray()
                    ? writeElements(collection, savedNumber, keys)
                    : writeKeys(collection, savedNumber, keys);
        } catch (Refusal e) {
            throw captureFailure(collection, collection, e);
        }
        writeQueued(collection, /* isSaved= */ false); // Only the new objects that the changes refer to are queued.
        if (isWritten) {
            table.shareUnmarkedIn(collection);
        } else {
            changed(collection);
        }
    }

    /** Writes only the given elements of an array. Returns false if it must be written in another way. */
    private boolean writeElements(Object array, long number, Collection<?> indexes) {
        if (edits == null) {
            return false;
        }
        // Only some elements are read here, so the array's fingerprint is invalidated rather than renewed.
        boolean isKnown = table.outdate(array);
        return isKnown && edits.writeElements(array, number, indexes);
    }

    /** Writes only the given keys of a map or set. Returns false if it must be written in another way. */
    private boolean writeKeys(Object collection, long number, Collection<?> tokens) {
        boolean byKey = Keys.areSavedFor(collection) && (edits == null || !edits.hasWritten(number));
        if (keyedChangesPool.size() == keyedChanges.size()) {
            keyedChangesPool.add(new WrittenKeys());
        }
        WrittenKeys changedKeys = keyedChangesPool.get(keyedChanges.size());
        boolean isLookedUp = byKey && changedKeys.lookUp(collection, tokens, /* allowsStoredKeys= */ edits != null);
        if (!isLookedUp) {
            return false;
        }
        table.histories().forget(number); // The format allows no edits after changes by key.
        keyedChanges.add(changedKeys);
        output.begin(number, DescriptorTable.CHANGES);
        changedKeys.write(to, table.trial());
        output.end();
        return true;
    }

    /**
     * Appends a {@link Numbering}, which keeps other processes from reusing the numbers assigned so far.
     *
     * @param uniqueSince the position of the journal since which no number has been used for two objects
     */
    public void reserveNumbers(long uniqueSince) {
        // The entry poses as an object that does not exist, so it needs a number that no object gets.
        table.numberBehind(table.last() + 1);
        new Numbering(table.last(), uniqueSince).write(output);
    }

    /** Passes the maps and sets whose changes were written by key to an action, before they are verified. */
    public void forEachKeyed(Consumer<Object> action) {
        keyedChanges.forEach(each -> action.accept(each.collection()));
    }

    /** Flushes the last records to the sink. */
    public void finish() {
        output.flush();
        table.histories().dropSetAside(); // A full encoding has not reached the objects of the remaining histories.
    }

    /**
     * Returns the verification that later compares the live objects with the written bytes.
     *
     * @param objects the records of type {@link RecordSink#OBJECTS}, in order
     */
    public EncodingVerifier verifier(List<byte[]> objects) {
        if (verification == null) {
            verification =
                    new EncodingVerifier(table, written(), keyedChanges, edits == null ? Map.of() : edits.edited());
        }
        verification.begin(objects);
        return verification;
    }

    /** Returns the objects that were written whole or as edits, in order. After a failure, includes the queued ones. */
    public List<Object> written() {
        return to.queue().all();
    }

    /**
     * Writes the queued objects, and the new ones that they lead to. {@code from} is the object that has led to them,
     * and {@code isSaved} says whether it is queued itself as an object that was saved before.
     */
    private void writeQueued(Object from, boolean isSaved) {
        ObjectQueue queue = to.queue();
        Object object = from;
        try {
            while (!queue.isEmpty()) {
                long number = queue.number();
                object = queue.take();
                Serializer serializer = to.formOf(object.getClass()).of(object);
                OmittedFields.check(object, firstRoot == null ? null : firstRoot.get(), to);
                if (edits == null || !EditWriter.supports(serializer)) {
                    output.begin(number, to.classOf(serializer));
                    serializer.write(object, to);
                    output.end();
                } else {
                    edits.write(object, number, serializer, isSaved && object == from);
                }
                // If other graphs share the object, they must also learn of changes to the arrays and dates in it.
                table.shareUnmarkedIn(object);
            }
        } catch (Refusal e) {
            throw captureFailure(from, object, e);
        }
    }

    /** Records {@code from} for {@link #refused}, and creates an exception with the path to the unsaveable value. */
    private StateCaptureException captureFailure(Object from, Object failed, Refusal refusal) {
        refused = from;
        Object root = firstRoot == null ? null : firstRoot.get();
        boolean isWhole = rewritten.isEmpty() && from == root;
        String obstacles = root == null ? "" : ReferencePath.describeAll(root, to.types(), isWhole);
        if (obstacles.isEmpty()) {
            obstacles = ReferencePath.describeAll(from, to.types(), /* isWhole= */ false);
        }
        return new StateCaptureException(
                obstacles.isEmpty()
                        ? failed.getClass().getName() + " refers to " + refusal.getMessage() + '.'
                        : obstacles,
                null);
    }
}
