package dev.reknit.runtime.encoding.stored;

import dev.reknit.runtime.encoding.stored.StoredGraph.Piece;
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
        ByteInput in = stored.input(slot);
        List<Piece> pieces = stored.pieces(slot);
        Descriptor type = stored.typeOf(slot).descriptor;
        boolean entries = type.contents() == Contents.ENTRIES;
        Map<ByteBuffer, Change> changes = changes(pieces, entries);
        long put = changes.values().stream().filter(Change::there).count();
        to.putInt((int) Math.min(Integer.MAX_VALUE, in.signedInt() + put));
        int fields = in.at;
        for (Shape.Field each : type.fields().subList(1, type.fields().size())) {
            stored.scan().skip(each.letter(), in, null);
        }
        to.putBytes(in.bytes, fields, in.at - fields);
        copyUnchanged(in, changes, entries, to);
        for (Piece each : pieces) {
            if (each.kind() == DescriptorTable.MORE) {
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

    /** The last change of a key: whether the key is present, and if so, the bytes of the key and value. */
    private record Change(boolean there, byte[] bytes, int from, int to) {}

    private Map<ByteBuffer, Change> changes(List<Piece> pieces, boolean entries) {
        Map<ByteBuffer, Change> changes = new LinkedHashMap<>();
        for (Piece each : pieces) {
            ByteInput in = stored.input(each);
            while (each.kind() == DescriptorTable.CHANGES && !in.atEnd()) {
                boolean there = in.bool();
                int from = in.at;
                ByteBuffer key = stored.scan().reference(in);
                if (there && entries) {
                    stored.scan().reference(in);
                }
                changes.put(key, new Change(there, in.bytes, from, in.at));
            }
        }
        return changes;
    }

    private void copyUnchanged(ByteInput in, Map<ByteBuffer, Change> changes, boolean entries, ByteOutput to) {
        while (!in.atEnd()) {
            int from = in.at;
            ByteBuffer key = stored.scan().reference(in);
            if (entries) {
                stored.scan().reference(in);
            }
            if (!changes.containsKey(key)) {
                to.between();
                to.putBytes(in.bytes, from, in.at - from);
            }
        }
    }
}
