package dev.reknit.runtime.durable.pack;

import dev.reknit.runtime.store.DirectAccess;
import dev.reknit.runtime.store.SnapshotOutput;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Writes one {@link Pack} into a snapshot file: the head, the blocks, the end record, the index, and the offset of the
 * index. The index is derived by reading the blocks back, so the heap holds only a {@link KeyFilter} meanwhile.
 */
public final class PackWriter {
    static final int RECORD_BYTES = 1 << 20;
    private static final int BLOCK_BYTES = 2 << 10;

    /** A lookup may read a record of the index, and opening the pack reads all of them. */
    private static final int INDEX_RECORD_BYTES = 16 << 10;

    private final DirectAccess.Output output;
    private final boolean keepsTombstones;
    private final KeyFilter filter;
    private final PackBytes bytes = new PackBytes();
    private final long firstBlock;
    private @Nullable PackEntry previous;
    private long entries;
    private int blocks;

    /** Begins a pack that builds on some older ones, newest first. The output's store must offer direct access. */
    public PackWriter(SnapshotOutput output, List<Pack> bases, long maxEntries) {
        this.output = (DirectAccess.Output) output;
        this.keepsTombstones = !bases.isEmpty(); // A tombstone only hides a removed object in older packs.
        this.filter = KeyFilter.forAtMost(maxEntries, Runtime.getRuntime().maxMemory());
        bases.forEach(each -> bytes.number(each.snapshot().number()));
        flush(Pack.HEAD);
        this.firstBlock = this.output.offset();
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
            blocks++;
        }
        entries++;
        filter.add(entry.identity());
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
        DirectAccess.Records written = output.written();
        bytes.number(filter.length());
        filter.forEachWord(each -> indexBytes().reserve(Long.BYTES).putLong(each));
        bytes.number(entries).number(blocks);
        long at = firstBlock;
        for (int i = 0; i < blocks; i++) {
            PackFile.Item block = PackFile.read(written, at);
            PackIndex.Line.of(block.data(), at).write(indexBytes());
            at = block.next();
        }
        names.forEach((number, identity) -> indexBytes().number(number).identity(identity));
        flush(Pack.INDEX);
        bytes.number(offset);
        flush(Pack.TRAILER);
    }

    /** Returns the buffer for the next value of the index, after writing the earlier values if they fill a record. */
    private PackBytes indexBytes() {
        if (bytes.size() >= INDEX_RECORD_BYTES) {
            flush(Pack.PART);
        }
        return bytes;
    }

    /** Writes the buffered bytes as a record of a type, preceded by {@link Pack#PART}s if they are too long for one. */
    private void flush(int type) {
        ByteBuffer data = bytes.take();
        do {
            ByteBuffer part = data.slice(data.position(), Math.min(RECORD_BYTES, data.remaining()));
            data.position(data.position() + part.remaining());
            long _ = output.add(data.hasRemaining() ? Pack.PART : type, to -> to.put(part.duplicate()));
        } while (data.hasRemaining());
    }
}
