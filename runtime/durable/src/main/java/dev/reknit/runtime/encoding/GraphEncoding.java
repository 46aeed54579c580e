package dev.reknit.runtime.encoding;

import dev.reknit.StateCaptureException;
import dev.reknit.runtime.state.InstanceLock;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes one checkpoint of a graph into records: a root and all it refers to that is not saved by the {@link ObjectTable}, and what has changed of
 * what is. To be used by the thread that has the graph's lock, once unless it is {@linkplain #restart restarted}. If what it has written does not become safe, the next one has to write all that is
 * {@linkplain #written named} once more.
 *
 * @hidden Internal; not part of the API.
 */
public final class GraphEncoding {
    /** The most objects that an encoding has written if it {@link #isReusable}. */
    public static final int REUSABLE_OBJECTS = 16;

    private static final int REUSABLE_BYTES = 1 << 10;

    private final ObjectTable table;
    private final RecordOutput output;
    private final StateWriter to;
    private final List<WrittenKeys> keys = new ArrayList<>();

    /** Which of the {@link #written} objects were saved before. */
    private final BitSet rewritten = new BitSet();

    /** Null if collections are written whole or by key only. */
    private @Nullable EditWriter edits;

    private @Nullable SecondLook look;

    /** The object whose encoding has failed. */
    private @Nullable Object refused;

    /** Those of earlier uses, in the order of {@link #keys}. */
    private final List<WrittenKeys> spareKeys = new ArrayList<>(0);

    /** Begins an encoding of what was changed since the one before. */
    public GraphEncoding(ObjectTable table, RecordSink sink) {
        this(table, sink, false);
    }

    /**
     * Begins an encoding.
     *
     * @param whole whether nothing counts as saved, so that all is written
     */
    public GraphEncoding(ObjectTable table, RecordSink sink, boolean whole) {
        this.table = table;
        if (whole) {
            table.beginAnew();
        } else {
            table.histories().forgetPrevious();
        }
        output = new RecordOutput(table.classes(), table, sink);
        to = output.writer();
        to.queue().keep();
    }

    /**
     * Begins an encoding for the log, which writes collections and arrays by their edits. Call {@link #logged} if it is
     * committed; the next file then has to write all that it has {@linkplain #written written}, too.
     *
     * @param lock of the graph
     */
    public static GraphEncoding forLog(ObjectTable table, RecordSink sink, boolean whole, InstanceLock lock) {
        GraphEncoding encoding = new GraphEncoding(table, sink, whole).withEdits(lock, false);
        encoding.output.skipClasses(table.classesInLog());
        return encoding;
    }

    /** The same for a file, which builds on files alone. Call {@link ObjectTable#fileWritten} if it gets durable. */
    public static GraphEncoding forFile(ObjectTable table, RecordSink sink, boolean whole, InstanceLock lock) {
        return new GraphEncoding(table, sink, whole).withEdits(lock, true);
    }

    private GraphEncoding withEdits(InstanceLock lock, boolean forFile) {
        edits = new EditWriter(table.histories(), output, lock, forFile);
        return this;
    }

    /** Returns whether the buffers are small enough to be kept for the next commit. */
    public boolean isReusable() {
        return to.bytes().length <= REUSABLE_BYTES && to.queue().size() + spareKeys.size() <= REUSABLE_OBJECTS;
    }

    /** Begins the next encoding {@linkplain #forLog for the log}. The {@link #look} of this one has to be done. */
    public void restart() {
        table.histories().forgetPrevious();
        to.queue().forget();
        rewritten.clear();
        output.skipClasses(table.classesInLog());
        Objects.requireNonNull(edits).restart();
    }

    /** Returns the changed object that leads to a value which cannot be saved; null if there is none. */
    public @Nullable Object refused() {
        return refused;
    }

    /** Notes that the records are committed to the log, so that later edits there build on them. */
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

    /** Passes on the written objects that were not saved before. */
    public void forEachNew(Consumer<Object> action) {
        for (int i = rewritten.nextClearBit(0); i < to.queue().size(); i = rewritten.nextClearBit(i + 1)) {
            action.accept(to.queue().at(i));
        }
    }

    /**
     * Writes an object and what it refers to, unless it is saved.
     *
     * @return the object's number
     * @throws StateCaptureException if something cannot be saved; names the path to it. What was given to the sink is worth nothing then
     */
    public long root(Object root) {
        long known = table.find(root);
        if (known != 0) {
            return known;
        }
        long number = table.add(root);
        to.queue().add(root, number);
        drain(root, false);
        return number;
    }

    /**
     * Writes an object again, or its edits, if it is saved. Otherwise nothing: if it belongs to the graph, another
     * object that has changed refers to it.
     *
     * @throws StateCaptureException as {@link #root}
     */
    public void changed(Object object) {
        long known = table.find(object);
        if (known != 0 && (edits == null || !edits.hasWritten(known))) {
            table.watch(object, known);
            rewritten.set(to.queue().size());
            to.queue().add(object, known);
            drain(object, true);
        }
        Object shown = Serializers.of(object).shown(object);
        if (shown != null) {
            changed(shown);
        }
    }

    /**
     * Writes some keys of a saved map or set, or some elements of a saved array. Falls back to {@link #changed(Object)}
     * where that is not possible.
     *
     * @param keys {@linkplain Keys#token tokens} of keys that may be there or not, or the indexes in an array
     * @throws StateCaptureException as {@link #root}
     */
    public void changed(Object collection, Collection<?> keys) {
        long known = table.find(collection);
        if (known == 0) {
            return;
        }
        boolean done;
        try {
            done = collection.getClass().isArray()
                    ? edits != null && table.outdate(collection) && edits.writeElements(collection, known, keys)
                    : writeKeys(collection, known, keys);
        } catch (Refusal e) {
            throw refused(collection, e);
        }
        drain(collection, false);
        if (!done) {
            changed(collection);
        }
    }

    private boolean writeKeys(Object collection, long number, Collection<?> tokens) {
        boolean byKey = Keys.areSavedFor(collection) && (edits == null || !edits.hasWritten(number));
        if (spareKeys.size() == keys.size()) {
            spareKeys.add(new WrittenKeys());
        }
        WrittenKeys written = spareKeys.get(keys.size());
        if (!byKey || !written.lookUp(collection, tokens, edits != null)) {
            return false;
        }
        table.histories().forget(number);
        keys.add(written);
        output.begin(number, ClassTable.CHANGES);
        written.write(to, table.trial());
        output.end();
        return true;
    }

    /** Gives out the last records. */
    public void finish() {
        output.flush();
        table.histories().forgetPrevious();
    }

    /**
     * What is to be compared later with what was written.
     *
     * @param objects the records of type {@link RecordSink#OBJECTS}, in their order
     */
    public SecondLook look(List<byte[]> objects) {
        if (look == null) {
            look = new SecondLook(table, written(), keys, edits == null ? Map.of() : edits.edited());
        }
        look.begin(objects);
        return look;
    }

    /** The objects that were written whole or by edits, in order; after a failure also those that were to come. */
    public List<Object> written() {
        return to.queue().all();
    }

    private void drain(Object from, boolean isSaved) {
        ObjectQueue queue = to.queue();
        try {
            while (!queue.isEmpty()) {
                long number = queue.number();
                Object object = queue.take();
                Serializer serializer = to.formOf(object.getClass()).of(object);
                if (edits == null || !EditWriter.supports(serializer)) {
                    output.begin(number, to.classOf(serializer));
                    serializer.write(object, to);
                    output.end();
                } else {
                    edits.write(object, number, serializer, isSaved && object == from);
                }
            }
        } catch (Refusal e) {
            throw refused(from, e);
        }
    }

    private StateCaptureException refused(Object from, Refusal refusal) {
        refused = from;
        return new StateCaptureException(ReferencePath.pathTo(from) + " refers to " + refusal.getMessage() + '.', null);
    }
}
