package dev.reknit.runtime.backup;

import dev.reknit.runtime.store.BackupFile;
import dev.reknit.runtime.store.BackupFileReader;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.KeyProvider;
import dev.reknit.runtime.store.StoreCorruptException;
import dev.reknit.runtime.store.internal.Parallel;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The location of each chunk. Chunks are deduplicated only among the chunks under the same key, so that a backup needs
 * only its own key and never depends on unencrypted data. An instance is the view for one encryption key. One
 * thread changes it; other threads may read it.
 */
final class ChunkIndex {
    /** The size of an entry in a pack's index record: the id, the offset, the stored size and the original length. */
    static final int ENTRY = ChunkId.BYTES + 3 * Integer.BYTES;

    private final Packs shared;
    private final String key;
    private final Map<ChunkId, Place> places;

    /**
     * The place of a chunk.
     *
     * @param stored its size in the pack
     * @param length its size when read
     */
    record Place(long pack, int offset, int stored, int length) {}

    /** The index record of a pack, and the id of the key that encrypts the pack. */
    private record PackIndex(String key, ByteBuffer entries) {}

    /** The state that the views share. */
    private static final class Packs {
        final Map<String, Map<ChunkId, Place>> byKey = new ConcurrentHashMap<>();

        /** The earlier copies of the chunks that are stored more than once. */
        final Map<Place, ChunkId> superseded = new ConcurrentHashMap<>();

        /** The id of the encryption key of each readable pack, by pack number. */
        final Map<Long, String> keyIds = new ConcurrentSkipListMap<>();

        final Map<Long, String> damage = new ConcurrentSkipListMap<>();
        final Map<String, RuntimeException> lackingKeys = new ConcurrentHashMap<>();

        /** The numbers of the packs that the folder had when the index was read. */
        List<Long> listedPacks = List.of();

        /** The highest pack number that has been used, even if that pack is gone. */
        long last;

        /** Whether this process has begun a pack. It is then the only writer, so the index needs no refresh. */
        boolean hasBegunPack;
    }

    private ChunkIndex(Packs shared, String key) {
        this.shared = shared;
        this.key = key;
        places = shared.byKey.computeIfAbsent(key, _ -> new ConcurrentHashMap<>());
    }

    /** Reads the index of each pack. A damaged pack is left out, so that the next backup stores its chunks again. */
    static ChunkIndex of(Folder folder, @Nullable KeyProvider keys) throws IOException {
        ChunkIndex index = new ChunkIndex(new Packs(), RepositoryKeys.current(keys));
        index.refresh(folder, keys);
        return index;
    }

    /** Reads the packs again if another process has added or deleted any, and returns whether that was the case. */
    boolean refresh(Folder folder, @Nullable KeyProvider keys) throws IOException {
        List<Long> currentPacks = shared.hasBegunPack ? shared.listedPacks : BackupFile.PACK.in(folder);
        if (currentPacks.equals(shared.listedPacks)) {
            return false;
        }
        shared.listedPacks = currentPacks;
        shared.byKey.values().forEach(Map::clear);
        shared.superseded.clear();
        shared.keyIds.clear();
        shared.damage.clear();
        currentPacks.forEach(this::skipTo);
        // If a pack has vanished meanwhile, its chunks may be in a new one, so list the packs again.
        if (Parallel.map(currentPacks, Catalog.readers(folder), each -> load(folder, keys, each))
                .contains(false)) {
            refresh(folder, keys);
        }
        return true;
    }

    /** Reads the index of one pack. Returns false if another process has deleted the pack meanwhile. */
    private boolean load(Folder folder, @Nullable KeyProvider keys, long number) throws IOException {
        String name = BackupFile.PACK.name(number);
        if (RepositoryCache.get(folder, name) instanceof PackIndex cached) {
            under(cached.key).addAll(number, cached.entries.duplicate());
            shared.keyIds.put(number, cached.key);
            return true;
        }
        try (BackupFileReader pack = BackupFileReader.open(folder, BackupFile.PACK, number, keys)) {
            RuntimeException lacking = RepositoryKeys.lacking(pack, keys);
            if (lacking == null) {
                ByteBuffer entries = pack.last();
                if (RepositoryCache.isUsedBy(folder)) {
                    ByteBuffer copy = ByteBuffer.allocate(entries.remaining()).put(entries.duplicate());
                    RepositoryCache.put(folder, name, pack.size(), new PackIndex(pack.keyId(), copy.flip()));
                }
                under(pack.keyId()).addAll(number, entries);
            } else {
                shared.lackingKeys.put(pack.keyId(), lacking);
            }
            shared.keyIds.put(number, pack.keyId());
        } catch (StoreCorruptException e) {
            shared.damage.put(number, "" + e.getMessage());
        } catch (NoSuchFileException repacked) {
            return false;
        }
        return true;
    }

    /**
     * Adds the entries of a pack. Of two copies of a chunk the later one wins, because a damaged chunk is stored again.
     */
    private void addAll(long pack, ByteBuffer entries) {
        while (entries.remaining() >= ENTRY) {
            ChunkId id = ChunkId.read(entries);
            places.merge(id, new Place(pack, entries.getInt(), entries.getInt(), entries.getInt()), (one, other) -> {
                shared.superseded.put(one.pack > other.pack ? other : one, id);
                return one.pack > other.pack ? one : other;
            });
        }
    }

    /** Returns the earlier copies of the chunks that are stored more than once under this key. */
    List<Map.Entry<Place, ChunkId>> superseded() {
        return shared.superseded.entrySet().stream()
                .filter(each -> key.equals(shared.keyIds.get(each.getKey().pack)))
                .toList();
    }

    /** Returns the view for another key. */
    ChunkIndex under(String otherKey) {
        return new ChunkIndex(shared, otherKey);
    }

    String key() {
        return key;
    }

    /** Returns the ids of the keys of all packs. */
    Set<String> keys() {
        return new TreeSet<>(shared.keyIds.values());
    }

    /** Returns, by the id of the key, the failures for packs whose key was not given. */
    Map<String, RuntimeException> lackingKeys() {
        return shared.lackingKeys;
    }

    /** Returns the intact packs under this key, as they were when the index was read. */
    List<Long> packs() {
        return shared.keyIds.keySet().stream()
                .filter(each -> key.equals(shared.keyIds.get(each)))
                .toList();
    }

    /** Returns a description of the damage for each pack that was left out of this index, by pack number. */
    Map<Long, String> damage() {
        return shared.damage;
    }

    boolean hasAll(List<ChunkId> ids) {
        return places.keySet().containsAll(ids);
    }

    boolean has(ChunkId id) {
        return places.containsKey(id);
    }

    /**
     * Returns the location of a chunk. Also searches under other keys, because backups in the older format without ids
     * share chunks across keys.
     */
    @Nullable
    Place place(ChunkId id) {
        Place own = places.get(id);
        return own != null
                ? own
                : shared.byKey.values().stream()
                        .map(each -> each.get(id))
                        .filter(Objects::nonNull)
                        .findFirst()
                        .orElse(null);
    }

    void put(ChunkId id, Place place) {
        places.put(id, place);
    }

    void remove(ChunkId id) {
        places.remove(id);
    }

    Map<ChunkId, Place> all() {
        return places;
    }

    /** Returns the chunks whose places pass a test, in the order in which they are stored. */
    List<ChunkId> select(Predicate<Place> test) {
        return places.entrySet().stream()
                .filter(each -> test.test(each.getValue()))
                .sorted(Map.Entry.comparingByValue(
                        Comparator.comparingLong(Place::pack).thenComparingInt(Place::offset)))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Ensures that new packs get higher numbers than the given one. */
    void skipTo(long usedPack) {
        shared.last = Math.max(shared.last, usedPack);
    }

    long lastPack() {
        return shared.last;
    }

    long nextPack() {
        shared.hasBegunPack = true;
        return ++shared.last;
    }
}
