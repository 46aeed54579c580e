package dev.reknit.runtime.encoding.stored;

import dev.reknit.runtime.encoding.stored.StoredGraph.Chunk;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Applies changes by key to the contents of a stored map or set. Two keys are equal if their bytes are equal. */
public final class KeyFold {
    private final StoredGraph stored;

    public KeyFold(StoredGraph stored) {
        this.stored = stored;
    }

    /** Writes the fields, then the unchanged entries, then the entries that were put. */
    public void write(int slot, ByteOutput to) {
        ByteInput in = stored.atFields(slot);
        List<Chunk> chunks = stored.chunks(slot);
        Descriptor type = stored.typeOf(slot).descriptor;
        boolean isMap = type.contents() == Contents.ENTRIES;
        Map<ByteBuffer, Change> changes = changes(chunks, isMap);
        long putCount = changes.values().stream().filter(Change::there).count();
        // The first field is the expected size. It only sizes the table, so removals need not be subtracted.
        to.putInt((int) Math.min(Integer.MAX_VALUE, in.signedInt() + putCount));
        int fieldsStart = in.at;
        for (Shape.Field each : type.fields().subList(1, type.fields().size())) {
            stored.valueSkipper().skip(each.letter(), in, /* numbers= */ null);
        }
        to.putBytes(in.bytes, fieldsStart, in.at - fieldsStart);
        copyUnchanged(in, changes, isMap, to);
        for (Chunk each : chunks) {
            // A MORE chunk continues the original contents; a CHANGES chunk has puts and removals.
            if (each.kind() == DescriptorTable.MORE) {
                copyUnchanged(stored.input(each), changes, isMap, to);
            }
        }
        for (Change each : changes.values()) {
            if (each.there) {
                to.between(); // Lets the output begin a new chunk here, between two entries.
                to.putBytes(each.bytes, each.from, each.to - each.from);
            }
        }
    }

    /**
     * The last change of a key. {@code there} is true for a put, and false for a removal. The range of {@code bytes}
     * has the key, followed by the value if it was put into a map.
     */
    private record Change(boolean there, byte[] bytes, int from, int to) {}

    private Map<ByteBuffer, Change> changes(List<Chunk> chunks, boolean isMap) {
        Map<ByteBuffer, Change> changes = new LinkedHashMap<>();
        for (Chunk each : chunks) {
            ByteInput in = stored.input(each);
            while (each.kind() == DescriptorTable.CHANGES && !in.atEnd()) {
                boolean there = in.bool();
                int from = in.at;
                ByteBuffer key = stored.valueSkipper().reference(in);
                if (there && isMap) {
                    stored.valueSkipper().reference(in);
                }
                changes.put(key, new Change(there, in.bytes, from, in.at));
            }
        }
        return changes;
    }

    private void copyUnchanged(ByteInput in, Map<ByteBuffer, Change> changes, boolean isMap, ByteOutput to) {
        while (!in.atEnd()) {
            int from = in.at;
            ByteBuffer key = stored.valueSkipper().reference(in);
            if (isMap) {
                stored.valueSkipper().reference(in);
            }
            if (!changes.containsKey(key)) {
                to.between();
                to.putBytes(in.bytes, from, in.at - from);
            }
        }
    }
}
