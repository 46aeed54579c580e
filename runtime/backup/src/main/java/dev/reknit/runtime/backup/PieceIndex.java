package dev.reknit.runtime.backup;

import dev.reknit.runtime.store.BackupFile;
import dev.reknit.runtime.store.BackupFileReader;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.KeyProvider;
import dev.reknit.runtime.store.StoreCorruptException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Where each piece stands. One thread changes it, others may look meanwhile. */
final class PieceIndex {
    /** In the last record of a pack: the id, the offset, the bytes that it takes there, and its length. */
    static final int ENTRY = PieceId.BYTES + 3 * Integer.BYTES;

    private final Map<PieceId, Place> places = new ConcurrentHashMap<>();
    private final List<StoreCorruptException> damage = new ArrayList<>();
    private final List<Long> packs = new ArrayList<>();
    private long lastPack;

    /**
     * Where a piece stands.
     *
     * @param stored how many bytes it takes there
     * @param length how many it has
     */
    record Place(long pack, int offset, int stored, int length) {}

    /** Reads what the packs in a folder say of themselves. A damaged one is left out, so that the next backup stores again what it had. */
    static PieceIndex of(Folder folder, @Nullable KeyProvider keys) throws IOException {
        PieceIndex index = new PieceIndex();
        for (long each : BackupFile.PACK.in(folder)) {
            index.lastPack = each;
            try (BackupFileReader pack = BackupFileReader.open(folder, BackupFile.PACK, each, keys)) {
                index.addAll(each, pack.last());
                index.packs.add(each);
            } catch (StoreCorruptException e) {
                index.damage.add(e);
            }
        }
        return index;
    }

    private void addAll(long pack, ByteBuffer entries) {
        while (entries.remaining() >= ENTRY) {
            PieceId id = PieceId.read(entries);
            places.put(id, new Place(pack, entries.getInt(), entries.getInt(), entries.getInt()));
        }
    }

    /** The numbers of the packs that were whole when this was read. */
    List<Long> packs() {
        return packs;
    }

    /** What was wrong with packs that were left out. */
    List<StoreCorruptException> damage() {
        return damage;
    }

    boolean hasAll(List<PieceId> ids) {
        return places.keySet().containsAll(ids);
    }

    boolean has(PieceId id) {
        return places.containsKey(id);
    }

    @Nullable
    Place place(PieceId id) {
        return places.get(id);
    }

    void put(PieceId id, Place place) {
        places.put(id, place);
    }

    void remove(PieceId id) {
        places.remove(id);
    }

    Map<PieceId, Place> all() {
        return places;
    }

    /** The number of the next pack. */
    long nextPack() {
        return ++lastPack;
    }
}
