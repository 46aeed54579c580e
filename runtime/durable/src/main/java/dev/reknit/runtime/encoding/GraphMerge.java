package dev.reknit.runtime.encoding;

import dev.reknit.runtime.encoding.StoredGraph.Piece;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.List;
import java.util.function.LongConsumer;

/**
 * Makes one full checkpoint of a full one and those that build on it, from the bytes alone: no class is loaded, no object made, and no live object
 * looked at. Of each object the newest record is kept, changes of maps are worked in, and what nothing kept leads to is left out. Numbers stay what
 * they are, so later increments fit the result as well, if they take for unknown what is {@linkplain #forEachLeftOut left out}. For one thread.
 *
 * @hidden Internal; not part of the API.
 */
public final class GraphMerge {
    private final StoredGraph stored = new StoredGraph();
    private final BitSet kept = new BitSet();

    /**
     * Takes a record of the full checkpoint, then those of the others, the oldest first. Keeps the bytes.
     *
     * @throws StateReadException if it is damaged
     */
    public void record(int type, byte[] bytes) {
        stored.record(type, bytes);
    }

    /**
     * Finds what an object leads to, and keeps it.
     *
     * @param root the number of the object
     * @throws StateReadException if something is missing or damaged
     */
    public void keep(long root) {
        Deque<Integer> open = new ArrayDeque<>();
        add(root, open);
        while (!open.isEmpty()) {
            stored.scan().object(stored, open.remove(), number -> add(number, open));
        }
    }

    /** Keeps unreachable objects too, since a live object may refer to them again. */
    public void keepAll() {
        for (int slot = 0; slot < stored.slots().count(); slot++) {
            kept.set(slot, stored.slots().classes[slot] != 0);
        }
    }

    /** Returns whether a kept object of a class has a field that refers to a collection with elements. */
    public boolean hasElementsIn(String className, String field) {
        for (int slot = kept.nextSetBit(0); slot >= 0; slot = kept.nextSetBit(slot + 1)) {
            Descriptor type = stored.typeOf(slot).descriptor;
            if (type.name().equals(className)) {
                List<Long> collections = new ArrayList<>(1);
                ByteInput in = stored.input(slot);
                type.fields()
                        .forEach(each -> stored.scan()
                                .skip(each.letter(), in, each.name().equals(field) ? collections::add : null));
                if (collections.stream().anyMatch(each -> hasElements(stored.slot(each)))) {
                    return true;
                }
            }
        }
        return false;
    }

    private boolean hasElements(int slot) {
        ByteInput in = stored.input(slot);
        stored.scan().fields(stored.typeOf(slot).descriptor, in, null);
        return !in.atEnd() || !stored.pieces(slot).isEmpty();
    }

    private void add(long number, Deque<Integer> open) {
        int slot = stored.slot(number);
        if (!kept.get(slot)) {
            kept.set(slot);
            open.add(slot);
        }
    }

    /** Returns whether any record had edits or revisions, which readers of format 3 reject. */
    public boolean hasEdits() {
        return stored.hasEdits();
    }

    /** Whether there is an object with a number, kept or not. */
    public boolean has(long number) {
        return stored.slots().find(number) >= 0;
    }

    /** Gives the numbers of what is not kept. */
    public void forEachLeftOut(LongConsumer to) {
        int count = stored.slots().count();
        for (int slot = kept.nextClearBit(0); slot < count; slot = kept.nextClearBit(slot + 1)) {
            to.accept(stored.slots().number(slot));
        }
    }

    /**
     * Writes what is kept.
     *
     * @throws StateReadException if something is missing or damaged
     */
    public void write(RecordSink sink) {
        write(sink, true);
    }

    /**
     * Writes what is kept in a form that readers of format 3 accept. No later edit can build on it.
     *
     * @throws StateReadException if something is missing or damaged
     */
    public void writeWithoutRevisions(RecordSink sink) {
        write(sink, false);
    }

    private void write(RecordSink sink, boolean withRevisions) {
        ClassTable table = new ClassTable();
        stored.classes().forEach(each -> table.add(each.descriptor));
        RecordOutput output = new RecordOutput(table, new CallNumbers(), sink);
        for (int slot = kept.nextSetBit(0); slot >= 0; slot = kept.nextSetBit(slot + 1)) {
            write(slot, output);
            Integer revision = withRevisions ? stored.revision(slot) : null;
            if (revision != null && !hasChangesByKey(slot)) {
                EditEntries.writeRevision(stored.slots().number(slot), revision, output);
            }
        }
        output.flush();
    }

    private void write(int slot, RecordOutput output) {
        List<Piece> pieces = stored.pieces(slot);
        boolean changes = hasChangesByKey(slot);
        output.begin(stored.slots().number(slot), stored.slots().classes[slot]);
        ByteInput in = stored.input(slot);
        if (changes) {
            new KeyFold(stored).write(slot, output.writer());
        } else {
            output.writer().putBytes(in.bytes, in.at, in.left());
        }
        output.end();
        for (Piece each : pieces) {
            if (!changes) {
                output.begin(stored.slots().number(slot), ClassTable.MORE);
                ByteInput more = stored.input(each);
                output.writer().putBytes(more.bytes, more.at, more.left());
                output.end();
            }
        }
    }

    private boolean hasChangesByKey(int slot) {
        List<Piece> pieces = stored.pieces(slot);
        return !pieces.isEmpty() && pieces.stream().anyMatch(each -> each.kind() == ClassTable.CHANGES);
    }
}
