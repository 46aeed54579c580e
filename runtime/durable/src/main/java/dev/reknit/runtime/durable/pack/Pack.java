package dev.reknit.runtime.durable.pack;

import dev.reknit.runtime.store.DirectAccess;
import dev.reknit.runtime.store.Snapshot;
import dev.reknit.runtime.store.StoreCorruptException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * An immutable file with the compacted journal records of many objects, sorted by identity. The store, backups and
 * shipping treat a pack as a snapshot file. It consists of a head, blocks of entries, an end record, the index, and a
 * trailer with the offset of the index. Thread-safe.
 */
public final class Pack {
    /** The type of the first record, which lists the packs that this one builds on. */
    public static final int HEAD = 16;

    static final int BLOCK = 17;

    /** The type of a record that holds a leading part of a block or index that is too long for one record. */
    static final int PART = 18;

    static final int END = 19;
    static final int INDEX = 20;
    static final int TRAILER = 21;

    /** The type of a record that replaces a damaged block. */
    static final int LOST = 22;

    private final PackFile file;
    private final PackIndex index;

    /** The blocks that were found to be damaged. */
    private final Map<Integer, StoreCorruptException> damagedBlocks = new ConcurrentHashMap<>();

    /**
     * Reads the index, or rebuilds it from the blocks if it is damaged.
     *
     * @throws StoreCorruptException if both the index and a block are damaged
     */
    public Pack(DirectAccess access, Snapshot snapshot) {
        this(access, snapshot, Runtime.getRuntime().maxMemory());
    }

    Pack(DirectAccess access, Snapshot snapshot, long heapBytes) {
        this.file = new PackFile(access, snapshot);
        this.index = PackIndex.of(file, heapBytes);
    }

    /** Reads a block. If it is damaged, notes that for {@link #blockDamage}, and throws. */
    PackBlock block(int number) {
        try {
            PackIndex.Line line = index.line(number);
            PackFile.Item item = file.read(line.offset());
            if (item.type() == LOST) {
                throw file.damaged(line.offset(), "this stands in for a damaged block of an earlier pack");
            }
            PackEntry first = item.type() == BLOCK ? new PackBlock(item.data().duplicate()).next() : null;
            if (first == null || !first.identity().equals(line.first())) {
                throw file.damaged(line.offset(), "this is not the block that the index names");
            }
            return new PackBlock(item.data());
        } catch (StoreCorruptException damage) {
            damagedBlocks.put(number, damage);
            throw damage;
        }
    }

    /** Reads every block, and returns the numbers of the damaged ones in order. */
    public List<Integer> findDamagedBlocks() {
        for (int i = 0; i < index.blocks(); i++) {
            try {
                block(i);
            } catch (StoreCorruptException noted) {
                // block() has added the number to damagedBlocks.
            }
        }
        return damagedBlocks.keySet().stream().sorted().toList();
    }

    /**
     * Returns the failure of one of the blocks that have been found unreadable so far; null if there is no such block.
     */
    public @Nullable StoreCorruptException blockDamage() {
        return damagedBlocks.values().stream().findAny().orElse(null);
    }

    /** Returns whether a block that could not be read may have the entry of an object. */
    boolean mayHaveLost(Identity identity) {
        return !damagedBlocks.isEmpty()
                && index.mayHave(identity)
                && damagedBlocks.containsKey(index.blockOf(identity));
    }

    /** Returns whether a pack only stands for lost blocks. Erasures of an earlier release wrote such packs. */
    public static boolean isPlaceholder(Snapshot snapshot) {
        return snapshot.position() == 0;
    }

    @Nullable
    PackEntry find(Identity identity) {
        int block = index.mayHave(identity) ? index.blockOf(identity) : -1;
        return block < 0 ? null : block(block).find(identity);
    }

    PackIndex index() {
        return index;
    }

    public Snapshot snapshot() {
        return file.snapshot();
    }

    /** Returns the number of objects and tombstones in this pack. */
    public long entries() {
        return index.entries();
    }

    /** Returns why the index was rebuilt; null if it is intact. */
    public @Nullable StoreCorruptException indexDamage() {
        return index.damage();
    }

    /** Returns whether the next compaction should rewrite this pack, because its index is damaged or slow to read. */
    public boolean needsNewIndex() {
        return index.damage() != null || index.isSlow();
    }
}
