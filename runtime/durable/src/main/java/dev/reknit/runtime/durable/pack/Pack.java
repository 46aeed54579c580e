package dev.reknit.runtime.durable.pack;

import dev.reknit.runtime.durable.Identity;
import dev.reknit.runtime.store.DirectAccess;
import dev.reknit.runtime.store.Flaw;
import dev.reknit.runtime.store.Snapshot;
import dev.reknit.runtime.store.StoreCorruptException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * An immutable file with the compacted journal records of many objects, sorted by identity. Its index is held in
 * memory. The store, backups and shipping treat a pack as a snapshot file. It consists of a head, blocks of entries, an
 * end record, the index, and a trailer with the offset of the index. Thread-safe.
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

    /** The trailer begins within this many bytes of the end, even if it is encrypted. */
    private static final int TRAILER_BYTES = 96;

    private final DirectAccess access;
    private final Snapshot snapshot;
    private final PackIndex index;
    private final @Nullable StoreCorruptException indexDamage;

    /** The blocks that were found to be damaged. */
    private final Map<Integer, StoreCorruptException> damagedBlocks = new ConcurrentHashMap<>();

    /** A block or other item, and the offset after it. */
    record Item(int type, ByteBuffer data, long next) {}

    /**
     * Reads the index, or rebuilds it from the blocks if it is damaged.
     *
     * @throws StoreCorruptException if both the index and a block are damaged
     */
    public Pack(DirectAccess access, Snapshot snapshot) {
        this.access = access;
        this.snapshot = snapshot;
        PackIndex found;
        StoreCorruptException damage = null;
        try {
            found = PackIndex.read(readIndex());
        } catch (StoreCorruptException damaged) {
            damage = damaged;
            found = rebuildIndex();
        }
        this.index = found;
        this.indexDamage = damage;
    }

    private ByteBuffer readIndex() {
        // Find a record boundary near the end, and read on to the trailer.
        long at = access.findRecord(snapshot, snapshot.bytes() - TRAILER_BYTES);
        while (at >= 0 && at < snapshot.bytes()) {
            Item item = read(at);
            if (item.type == TRAILER) {
                return read(PackBytes.number(item.data)).data;
            }
            at = item.next;
        }
        throw damaged(snapshot.bytes(), "the offset of its index is missing");
    }

    private PackIndex rebuildIndex() {
        // The first scan only counts the entries, which determines the size of the index's Bloom filter.
        long entries = scan(PackIndex.forAtMost(0)).entries();
        return scan(PackIndex.forAtMost(entries));
    }

    /** Reads all blocks, and adds them and their entries to an index. */
    private PackIndex scan(PackIndex into) {
        long start = access.findRecord(snapshot, 0);
        if (start < 0 || read(start).type != HEAD) {
            throw damaged(0, "its first record is damaged");
        }
        if (isPlaceholder(snapshot)) {
            throw damaged(0, "its index is damaged, and the blocks that it stands for are lost");
        }
        long at = read(start).next;
        for (Item item = read(at); item.type == BLOCK; item = read(at)) {
            PackBlock block = new PackBlock(item.data);
            PackEntry entry = block.next();
            into.addBlock(Objects.requireNonNull(entry).identity(), at);
            for (; entry != null; entry = block.next()) {
                into.add(entry);
            }
            at = item.next;
        }
        return into;
    }

    private Item read(long offset) {
        return read(access, snapshot, offset);
    }

    /** Reads the item at an offset, joining its leading {@link #PART} records with its last record. */
    static Item read(DirectAccess access, Snapshot snapshot, long offset) {
        PackBytes bytes = new PackBytes();
        int[] lastType = {PART};
        long next = offset;
        while (lastType[0] == PART) {
            // Ends the loop if no record is read.
            lastType[0] = 0;
            next = access.readSnapshot(snapshot, next, (number, type, data) -> {
                lastType[0] = type;
                bytes.reserve(data.remaining()).put(data);
            });
        }
        return new Item(lastType[0], bytes.take(), next);
    }

    /** Reads a block. If it is damaged, notes that for {@link #blockDamage}, and throws. */
    PackBlock block(int number) {
        try {
            Item item = read(index.offset(number));
            if (item.type == LOST) {
                throw damaged(index.offset(number), "this stands in for a damaged block of an earlier pack");
            }
            PackEntry first = item.type == BLOCK ? new PackBlock(item.data.duplicate()).next() : null;
            if (first == null || !first.identity().equals(index.first(number))) {
                throw damaged(index.offset(number), "this is not the block that the index names");
            }
            return new PackBlock(item.data);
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

    private StoreCorruptException damaged(long offset, String text) {
        return new StoreCorruptException(
                access.toString(), Flaw.damaged(Snapshot.file(snapshot.number()), offset, text));
    }

    @Nullable
    PackEntry find(Identity identity) {
        int block = index.mayHave(identity) ? index.blockOf(identity) : -1;
        return block < 0 ? null : block(block).find(identity);
    }

    /** Reads the identities of objects by their ids in the journal. They follow the index, which has to be intact. */
    Map<Long, Identity> names() {
        ByteBuffer from = readIndex();
        PackIndex unused = PackIndex.read(from); // Skips the index.
        Map<Long, Identity> names = new HashMap<>();
        while (from.hasRemaining()) {
            names.put(PackBytes.number(from), PackBytes.identity(from));
        }
        return names;
    }

    PackIndex index() {
        return index;
    }

    public Snapshot snapshot() {
        return snapshot;
    }

    /** Returns the number of objects and tombstones in this pack. */
    public long entries() {
        return index.entries();
    }

    /** Returns why the index was rebuilt; null if it is intact. */
    public @Nullable StoreCorruptException indexDamage() {
        return indexDamage;
    }
}
