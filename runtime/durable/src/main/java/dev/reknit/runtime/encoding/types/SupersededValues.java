package dev.reknit.runtime.encoding.types;

import dev.reknit.runtime.encoding.stored.ByteInput;
import dev.reknit.runtime.encoding.stored.DescriptorTable;
import dev.reknit.runtime.encoding.stored.StoredGraph;
import dev.reknit.runtime.encoding.stored.StoredGraph.Chunk;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;

/**
 * The positions of the stored map values that a later change of their key replaces or removes. Not thread-safe.
 *
 * <p>The objects in such a value must not be created. They may have left the state, so their {@code AfterRecovery}
 * methods must not run, and their classes may be gone. Their newest records may even be inconsistent: an untracked
 * object that has left the state is still compared and saved, while its new owner changes it under another lock.
 */
final class SupersededValues {
    private final StoredGraph stored;
    /** For the bytes of each record, the offsets of its superseded values. */
    private final Map<byte[], BitSet> positions = new IdentityHashMap<>(0);

    private final LongConsumer noteObject = number -> hasObject = true;

    /** Whether the value that was scanned last refers to an object. Other values are simply read. */
    private boolean hasObject;

    SupersededValues(StoredGraph stored) {
        this.stored = stored;
    }

    /**
     * Finds the superseded values of a map. Keys that are changed individually are equal exactly if their bytes are.
     *
     * @param at the offset of the contents in the map's own record
     */
    void find(int slot, int at) {
        // What follows the map's own record: further entries (MORE), and changes by key (CHANGES).
        List<Chunk> chunks = stored.chunks(slot);
        ByteInput own = stored.input(slot);
        own.at = at;
        // The newest value of each changed key; empty if the key was removed.
        Map<ByteBuffer, ByteInput> lastValues = new HashMap<>();
        for (Chunk each : chunks) {
            ByteInput in = stored.input(each);
            while (each.kind() == DescriptorTable.CHANGES && !in.atEnd()) {
                boolean present = in.bool();
                ByteBuffer key = stored.valueSkipper().reference(in);
                ByteInput value = new ByteInput(in.bytes, in.at, in.end);
                if (present) {
                    stored.valueSkipper().skip('L', in, /* numbers= */ null);
                }
                value.end = in.at;
                ByteInput earlier = lastValues.put(key, value);
                if (earlier != null && !earlier.atEnd()) {
                    scanValue(earlier, /* isSuperseded= */ true);
                }
            }
        }
        findInContents(own, lastValues);
        for (Chunk each : chunks) {
            if (each.kind() == DescriptorTable.MORE) {
                findInContents(stored.input(each), lastValues);
            }
        }
    }

    private void findInContents(ByteInput in, Map<ByteBuffer, ?> changed) {
        while (!in.atEnd()) {
            scanValue(in, changed.containsKey(stored.valueSkipper().reference(in)));
        }
    }

    private void scanValue(ByteInput in, boolean isSuperseded) {
        int from = in.at;
        hasObject = false;
        stored.valueSkipper().skip('L', in, noteObject);
        if (isSuperseded && hasObject) {
            positions.computeIfAbsent(in.bytes, _ -> new BitSet()).set(from);
        }
    }

    /** Skips the next value if it is superseded, and returns whether it was. */
    boolean skip(ByteInput in) {
        BitSet offsets = positions.isEmpty() ? null : positions.get(in.bytes);
        if (offsets == null || !offsets.get(in.at)) {
            return false;
        }
        stored.valueSkipper().skip('L', in, /* numbers= */ null);
        return true;
    }
}
