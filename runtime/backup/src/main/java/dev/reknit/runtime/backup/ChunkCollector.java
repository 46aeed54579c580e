package dev.reknit.runtime.backup;

import dev.reknit.runtime.store.BackupFile;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.KeyProvider;
import dev.reknit.runtime.store.StoreException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Frees the space of the chunks that no backup refers to. A mostly unused pack is deleted once its needed chunks have
 * been copied to another. A crash may leave duplicates, of which one copy is then unused.
 */
final class ChunkCollector {
    private final ChunkIndex index;
    private final Folder folder;
    private final @Nullable KeyProvider keys;
    private final int packBytes;

    ChunkCollector(ChunkIndex index, Folder folder, @Nullable KeyProvider keys, int packBytes) {
        this.index = index;
        this.folder = folder;
        this.keys = keys;
        this.packBytes = packBytes;
    }

    /**
     * Collects unused chunks. Packs are rewritten a few at a time, the emptiest first, so that this works on a nearly
     * full disk.
     *
     * @param needed the chunks of all remaining backups, including unfinished ones
     * @param minUnusedFraction the unused fraction of a pack, from 0 to 1, at which the pack is rewritten
     * @return the number of bytes deleted, minus those written
     */
    long run(Set<ChunkId> needed, double minUnusedFraction) throws IOException {
        long repairBytes = repairFromEarlierCopies(needed);
        List<Pack> sparse = packs(needed).stream()
                .filter(each -> each.total - each.used >= minUnusedFraction * each.total)
                .sorted(Comparator.comparingLong(each -> each.used))
                .toList();
        List<Pack> batch = new ArrayList<>();
        long batchBytes = 0;
        long freed = 0;
        for (Pack each : sparse) {
            // The wholly unused packs form the first batch, which frees space without writing. The needed chunks of a
            // later batch fit into one pack.
            boolean startsBatch = batchBytes == 0 ? each.used > 0 : batchBytes + each.used > packBytes;
            if (startsBatch && !batch.isEmpty()) {
                freed += replace(batch);
                batch.clear();
                batchBytes = 0;
            }
            batch.add(each);
            batchBytes += each.used;
        }
        if (!batch.isEmpty()) {
            freed += replace(batch);
        }
        return freed - repairBytes;
    }

    /**
     * Stores a damaged chunk again from its earlier copy, which counts as unused but may be the only intact copy.
     * Returns the number of bytes written.
     */
    private long repairFromEarlierCopies(Set<ChunkId> needed) throws IOException {
        Map<Long, Pack> intact = new TreeMap<>();
        try (ChunkReader reader = new ChunkReader(index, folder, keys)) {
            for (Map.Entry<ChunkIndex.Place, ChunkId> each : index.superseded()) {
                ChunkId id = each.getValue();
                if (needed.contains(id) && readIfIntact(reader, id) == null) {
                    ChunkIndex.Place earlier = each.getKey();
                    ChunkIndex.Place damaged = reader.checkIsThere(id);
                    // The reader finds chunks through the index, so point that at the earlier copy, and back if it is
                    // damaged too.
                    index.put(id, earlier);
                    if (readIfIntact(reader, id) == null) {
                        index.put(id, damaged);
                    } else {
                        intact.computeIfAbsent(earlier.pack(), Pack::new).needed.put(earlier.offset(), id);
                    }
                }
            }
        }
        return intact.isEmpty() ? 0 : move(List.copyOf(intact.values()));
    }

    /** Copies the needed chunks out of packs that are about to be quarantined. */
    void rescue(Set<Long> from, Set<ChunkId> needed) throws IOException {
        long _ = move(packs(needed).stream()
                .filter(each -> from.contains(each.number))
                .toList());
    }

    /** The usage of a pack, in stored bytes. */
    private static final class Pack {
        private final long number;

        /** The needed chunks, by offset. */
        private final Map<Integer, ChunkId> needed = new TreeMap<>();

        private long total;
        private long used;
        private boolean isUnreadable;

        Pack(long number) {
            this.number = number;
        }
    }

    private Collection<Pack> packs(Set<ChunkId> needed) {
        Map<Long, Pack> packs = new TreeMap<>();
        index.packs().forEach(each -> packs.put(each, new Pack(each)));
        index.all().forEach((id, place) -> {
            Pack pack = packs.computeIfAbsent(place.pack(), Pack::new);
            pack.total += place.stored();
            if (needed.contains(id)) {
                pack.used += place.stored();
                pack.needed.put(place.offset(), id);
            }
        });
        return packs.values();
    }

    /** Copies the needed chunks of some packs, and deletes the packs. A pack with an unreadable chunk is kept. */
    private long replace(List<Pack> packs) throws IOException {
        long written = move(packs);
        long deleted = 0;
        for (Pack each : packs) {
            if (!each.isUnreadable) {
                folder.delete(BackupFile.PACK.name(each.number));
                deleted += each.total;
            }
        }
        folder.sync();
        return deleted - written;
    }

    /** Copies the needed chunks of some packs into new packs, and returns the number of bytes written. */
    private long move(List<Pack> from) throws IOException {
        try (ChunkReader reader = new ChunkReader(index, folder, keys);
                PackWriter writer = new PackWriter(index, folder, keys, packBytes, /* afterPack= */ () -> {})) {
            for (Pack pack : from) {
                for (ChunkId each : pack.needed.values()) {
                    byte[] chunk = readIfIntact(reader, each);
                    if (chunk == null) {
                        pack.isUnreadable = true;
                    } else {
                        // The writer would skip a chunk that the index already has.
                        index.remove(each);
                        writer.add(chunk, reader.packing(pack.number), /* taker= */ id -> {});
                    }
                }
            }
            writer.flush();
            for (Pack pack : from) {
                if (pack.isUnreadable) {
                    continue; // It is not deleted.
                }
                for (ChunkId each : pack.needed.values()) {
                    ByteBuffer _ = reader.read(each); // Verifies the new copy before the old one is deleted.
                }
            }
            return writer.stored();
        }
    }

    private static byte @Nullable [] readIfIntact(ChunkReader reader, ChunkId id) throws IOException {
        try {
            return reader.bytes(id);
        } catch (StoreException | IllegalStateException unreadable) {
            return null;
        }
    }
}
