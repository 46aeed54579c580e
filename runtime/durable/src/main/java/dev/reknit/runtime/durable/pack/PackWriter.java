package dev.reknit.runtime.durable.pack;

import dev.reknit.runtime.durable.Identity;
import dev.reknit.runtime.store.SnapshotOutput;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Writes one {@link Pack} into a snapshot file: the head, the blocks, the end record, the index, and the offset of the
 * index.
 */
public final class PackWriter {
    private static final int BLOCK_BYTES = 2 << 10;
    private static final int RECORD_BYTES = 1 << 20;

    private final SnapshotOutput output;
    private final boolean keepsTombstones;
    private final PackIndex index;
    private final PackBytes bytes = new PackBytes();
    private @Nullable PackEntry previous;

    /** Begins a pack that builds on some older ones, newest first. */
    public PackWriter(SnapshotOutput output, List<Pack> bases, long maxEntries) {

        this.output = output;
        this.keepsTombstones = !bases.isEmpty(); // A tombstone only hides a removed object in older packs.
        this.index = PackIndex.forAtMost(maxEntries);
        bases.forEach(each -> bytes.number(each.snapshot().number()));
        flush(Pack.HEAD);
    }

    /** Adds the next entry in the order of the identities. */
    public void add(PackEntry entry) {
        if (entry.isTombstone() && !keepsTombstones) {
            return;
        }
        // A large object gets a block of its own, so that loading its neighbours does not read it.
        if (previous != null
                && bytes.size() + entry.body().remaining()
                        > BLOCK_BYTES + entry.classes().remaining()) {
            flush(Pack.BLOCK);
            previous = null;
        }
        if (previous == null) {
            index.addBlock(entry.identity(), output.offset());
        }
        index.add(entry);
        PackBlock.write(previous, entry, bytes);
        previous = entry;
    }

    /** Ends the pack; {@code names} has the objects that later records may refer to, by their ids in the journal. */
    public void finish(Map<Long, Identity> names) {
        if (previous != null) {
            flush(Pack.BLOCK);
        }
        flush(Pack.END);
        long offset = output.offset();
        index.write(bytes);
        names.forEach((number, identity) -> bytes.number(number).identity(identity));
        flush(Pack.INDEX);
        bytes.number(offset);
        flush(Pack.TRAILER);
    }

    /** Writes the buffered bytes as a record of a type, preceded by {@link Pack#PART}s if they are too long for one. */
    private void flush(int type) {
        ByteBuffer data = bytes.take();
        do {
            ByteBuffer part = data.slice(data.position(), Math.min(RECORD_BYTES, data.remaining()));
            data.position(data.position() + part.remaining());
            long unused = output.add(data.hasRemaining() ? Pack.PART : type, to -> to.put(part.duplicate()));
        } while (data.hasRemaining());
    }
}
