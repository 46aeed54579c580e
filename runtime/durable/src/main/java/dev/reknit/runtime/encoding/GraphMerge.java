package dev.reknit.runtime.encoding;

import dev.reknit.runtime.encoding.StoredGraph.Piece;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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
            fold(slot, in, pieces, output.writer());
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

    /** Works changes into contents: what has not changed is copied, then comes what was added. */
    private void fold(int slot, ByteInput in, List<Piece> pieces, StateWriter to) {
        Descriptor type = stored.typeOf(slot).descriptor;
        boolean entries = type.contents() == Contents.ENTRIES;
        Map<ByteBuffer, Change> changes = changes(pieces, entries);
        to.putInt((int) Math.min(Integer.MAX_VALUE, (long) in.signedInt() + changes.size()));
        int fields = in.at;
        for (Shape.Field each : type.fields().subList(1, type.fields().size())) {
            stored.scan().skip(each.letter(), in, null);
        }
        to.putBytes(in.bytes, fields, in.at - fields);
        copyUnchanged(in, changes, entries, to);
        for (Piece each : pieces) {
            if (each.kind() == ClassTable.MORE) {
                copyUnchanged(stored.input(each), changes, entries, to);
            }
        }
        for (Change each : changes.values()) {
            if (each.there) {
                to.between();
                to.putBytes(each.bytes, each.from, each.to - each.from);
            }
        }
    }

    /** The last change for a key: whether it is there, and if so, the key and value. */
    private record Change(boolean there, byte[] bytes, int from, int to) {}

    private Map<ByteBuffer, Change> changes(List<Piece> pieces, boolean entries) {
        Map<ByteBuffer, Change> changes = new LinkedHashMap<>();
        for (Piece each : pieces) {
            ByteInput in = stored.input(each);
            while (each.kind() == ClassTable.CHANGES && !in.atEnd()) {
                boolean there = in.bool();
                int from = in.at;
                ByteBuffer key = reference(in);
                if (there && entries) {
                    reference(in);
                }
                changes.put(key, new Change(there, in.bytes, from, in.at));
            }
        }
        return changes;
    }

    private ByteBuffer reference(ByteInput in) {
        int from = in.at;
        stored.scan().skip('L', in, null);
        return ByteBuffer.wrap(in.bytes, from, in.at - from);
    }

    private void copyUnchanged(ByteInput in, Map<ByteBuffer, Change> changes, boolean entries, StateWriter to) {
        while (!in.atEnd()) {
            int from = in.at;
            ByteBuffer key = reference(in);
            if (entries) {
                reference(in);
            }
            if (!changes.containsKey(key)) {
                to.between();
                to.putBytes(in.bytes, from, in.at - from);
            }
        }
    }
}
