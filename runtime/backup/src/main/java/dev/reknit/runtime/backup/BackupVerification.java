package dev.reknit.runtime.backup;

import dev.reknit.runtime.store.StoreException;
import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/** Reads each chunk of the backups once, and reports which files of which backups are damaged. */
final class BackupVerification {
    private final ChunkIndex index;
    private final ChunkReader reader;
    private final List<String> damage;

    /** For each chunk that was read, whether it is intact. */
    private final Map<ChunkId, Boolean> intact = new HashMap<>();

    private final Set<Long> packs = new TreeSet<>();
    private long bytes;

    BackupVerification(ChunkReader reader, List<String> damage) {
        this.index = reader.index();
        this.reader = reader;
        this.damage = damage;
    }

    void run(List<Manifest> all, Consumer<BackupProgress> progress) throws IOException {
        long expected = index.all().values().stream()
                .mapToLong(ChunkIndex.Place::length)
                .sum();
        long files = 0;
        for (Manifest each : all) {
            String backup =
                    "backup " + each.backup().number() + " of " + each.backup().source();
            if (!areWhole(each.list())) {
                damage.add(backup + " is lost, since its list of files is damaged");
                continue;
            }
            EntryReader entries = new EntryReader(each.list(), each.rest(), reader);
            while (entries.hasNext()) {
                Entry entry = entries.next();
                if (!areWhole(entry.pieces())) {
                    damage.add(backup + " lacks part of " + entry.path());
                }
                progress.accept(new BackupProgress(++files, bytes, expected));
            }
        }
    }

    /** Returns whether all given chunks are intact. Reads each unchecked one, even after it has found damage. */
    boolean areWhole(Collection<ChunkId> pieces) throws IOException {
        boolean all = true;
        for (ChunkId each : pieces) {
            Boolean known = intact.get(each);
            if (known == null) {
                bytes += reader.length(each);
                known = isIntact(each);
                intact.put(each, known);
            }
            all &= known;
        }
        return all;
    }

    private boolean isIntact(ChunkId piece) throws IOException {
        try {
            return reader.read(piece) != null;
        } catch (StoreException damaged) {
            ChunkIndex.Place place = index.place(piece);
            if (place != null) {
                packs.add(place.pack());
            }
            index.remove(piece); // Remove the chunk from the index, so that the next backup stores it again.
            return false;
        }
    }

    /** Returns the packs that have damaged chunks. */
    Set<Long> damagedPacks() {
        return packs;
    }

    /** Returns the intact chunks that the backups need. */
    Set<ChunkId> intactChunks() {
        Set<ChunkId> pieces = new HashSet<>();
        intact.forEach((piece, isIntact) -> {
            if (isIntact) {
                pieces.add(piece);
            }
        });
        return pieces;
    }
}
