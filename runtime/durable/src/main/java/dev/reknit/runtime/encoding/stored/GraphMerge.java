package dev.reknit.runtime.encoding.stored;

import dev.reknit.runtime.encoding.StateReadException;
import dev.reknit.runtime.encoding.stored.StoredGraph.Chunk;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.List;
import java.util.function.LongConsumer;

/**
 * Merges a full checkpoint and its increments into one full checkpoint. Works on the bytes alone: it loads no class,
 * and neither creates nor reads a live object. Not thread-safe.
 *
 * <p>The newest version of each object is kept, changes by key are applied to their maps, and unreachable objects are
 * dropped. Object numbers do not change, so later increments also apply to the result, provided that they treat the
 * {@linkplain #forEachLeftOut dropped} objects as unsaved.
 */
public final class GraphMerge {
    private final StoredGraph stored = new StoredGraph();
    /** The objects to write, by <i>slot</i>: their index in {@link #stored}. */
    private final BitSet kept = new BitSet();

    /**
     * Adds a record: first those of the full checkpoint, then the increments, oldest first. The array is not copied.
     *
     * @throws StateReadException if the record is corrupt
     */
    public void record(int type, byte[] bytes) {
        stored.record(type, bytes);
    }

    /**
     * Keeps an object and all objects reachable from it.
     *
     * @param root the number of the object
     * @throws StateReadException if a record is missing or corrupt
     */
    public void keep(long root) {
        Deque<Integer> pending = new ArrayDeque<>();
        add(root, pending);
        while (!pending.isEmpty()) {
            stored.valueSkipper().object(stored, pending.remove(), number -> add(number, pending));
        }
    }

    private void add(long number, Deque<Integer> pending) {
        int slot = stored.slot(number);
        if (!kept.get(slot)) {
            kept.set(slot);
            pending.add(slot);
        }
    }

    /** Keeps unreachable objects too, since a live object may refer to them again. */
    public void keepAll() {
        for (int slot = 0; slot < stored.slots().count(); slot++) {
            // Class 0 means that the slot has a number, but no record of an object.
            kept.set(slot, stored.slots().classes[slot] != 0);
        }
    }

    /**
     * Returns whether a kept object of a class has a field that refers to a collection with elements, such as an outbox
     * with pending messages. Changes by key count as elements.
     */
    public boolean hasElementsIn(String className, String field) {
        for (int slot = kept.nextSetBit(0); slot >= 0; slot = kept.nextSetBit(slot + 1)) {
            Descriptor type = stored.typeOf(slot).descriptor;
            if (type.name().equals(className)) {
                List<Long> collections = new ArrayList<>(1);
                ByteInput in = stored.input(slot);
                for (Shape.Field each : type.fields()) {
                    // Only the wanted field reports the number that it refers to.
                    stored.valueSkipper().skip(each.letter(), in, each.name().equals(field) ? collections::add : null);
                }
                if (collections.stream().anyMatch(each -> hasElements(stored.slot(each)))) {
                    return true;
                }
            }
        }
        return false;
    }

    private boolean hasElements(int slot) {
        ByteInput in = stored.input(slot);
        stored.valueSkipper().fields(stored.typeOf(slot).descriptor, in, /* numbers= */ null);
        return !in.atEnd() || !stored.chunks(slot).isEmpty();
    }

    /**
     * Returns whether any record had edits (partial changes of an object), or the revision counters that edits build
     * on. Readers of format 3 reject both.
     */
    public boolean hasEdits() {
        return stored.hasEdits();
    }

    /** Returns whether an object with this number is stored, whether or not it is kept. */
    public boolean has(long number) {
        return stored.slots().find(number) >= 0;
    }

    /** Passes the numbers of the dropped objects to a consumer. */
    public void forEachLeftOut(LongConsumer to) {
        int count = stored.slots().count();
        for (int slot = kept.nextClearBit(0); slot < count; slot = kept.nextClearBit(slot + 1)) {
            to.accept(stored.slots().number(slot));
        }
    }

    /**
     * Writes the kept objects.
     *
     * @throws StateReadException if a record is missing or corrupt
     */
    public void write(RecordSink sink) {
        write(sink, /* withRevisions= */ true);
    }

    /**
     * Writes the kept objects in a form that readers of format 3 accept. No later edit can build on the result.
     *
     * @throws StateReadException if a record is missing or corrupt
     */
    public void writeWithoutRevisions(RecordSink sink) {
        write(sink, /* withRevisions= */ false);
    }

    private void write(RecordSink sink, boolean withRevisions) {
        DescriptorTable table = new DescriptorTable();
        stored.classes().forEach(each -> table.add(each.descriptor));
        RecordOutput output = new RecordOutput(table, new ByteOutput(), sink);
        for (int slot = kept.nextSetBit(0); slot >= 0; slot = kept.nextSetBit(slot + 1)) {
            writeSlot(slot, output);
            Integer revision = withRevisions ? stored.revision(slot) : null;
            // No edits may follow changes by key, so such a collection needs no revision.
            if (revision != null && !stored.hasChangesByKey(slot)) {
                EditEntries.writeRevision(stored.slots().number(slot), revision, output);
            }
        }
        // In a shared store, this entry keeps the numbers of dropped objects from being assigned again. It is out of
        // date if a later record has used a higher number.
        Numbering numbering = withRevisions ? Numbering.of(stored) : null;
        if (numbering != null && numbering.number() == stored.slots().highestNumber()) {
            numbering.write(output);
        }
        output.flush();
    }

    /**
     * Writes one object with the chunks that follow its record: changes by key are folded into the contents, and
     * otherwise the continuations are copied.
     */
    private void writeSlot(int slot, RecordOutput output) {
        List<Chunk> chunks = stored.chunks(slot);
        boolean hasChangesByKey = stored.hasChangesByKey(slot);
        output.begin(stored.slots().number(slot), stored.slots().classes[slot]);
        ByteInput in = stored.input(slot);
        if (hasChangesByKey) {
            new KeyFold(stored).write(slot, output.writer());
            output.end();
            return;
        }
        output.writer().putBytes(in.bytes, in.at, in.left());
        output.end();
        for (Chunk each : chunks) {
            output.begin(stored.slots().number(slot), DescriptorTable.MORE);
            ByteInput more = stored.input(each);
            output.writer().putBytes(more.bytes, more.at, more.left());
            output.end();
        }
    }
}
