package dev.reknit.runtime.backup;

import dev.reknit.runtime.store.DataFile;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.KeyProvider;
import dev.reknit.runtime.store.PackedRecord;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.runtime.store.StoreLayout;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The keys of the stores within backups. The files of an encrypted store keep their own encryption there, so a restore
 * needs their keys as well as that of the backup. An instance serves one operation, and is not thread-safe.
 */
final class StoreKeys {
    private final Storage storage;

    /** The key of each file that was examined, by its first chunk. */
    private final Map<ChunkId, FileKey> examined = new HashMap<>();

    /** The chunks of each file that was converted, by its former chunks. */
    private final Map<List<ChunkId>, List<ChunkId>> converted = new HashMap<>();

    /**
     * The key of a file.
     *
     * @param id empty if the file is not encrypted
     * @param isGiven whether the caller has supplied that key, or none is needed
     */
    private record FileKey(String id, boolean isGiven) {
        static final FileKey NONE = new FileKey("", true);
    }

    StoreKeys(Storage storage) {
        this.storage = storage;
    }

    /** Returns the ids of all keys that a restore needs, by the number of the backup. */
    SortedMap<Long, SortedSet<String>> needed() throws IOException {
        SortedMap<Long, SortedSet<String>> all = new TreeMap<>();
        for (Manifest each : storage.catalog().finished().toList()) {
            SortedSet<String> ids = new TreeSet<>(List.of(each.key()));
            for (Manifest.StorePart store : each.stores().toList()) {
                ids.addAll(idsOf(store));
            }
            ids.remove("");
            all.put(each.number(), ids);
        }
        return all;
    }

    private List<String> idsOf(Manifest.StorePart store) throws IOException {
        List<String> recorded = store.mark().keys();
        return recorded != null
                ? recorded
                : examine(store).stream().map(FileKey::id).toList();
    }

    /** Returns a sentence for each key of a store in a backup that was not given, or differs from the given one. */
    List<String> missing(Catalog catalog) throws IOException {
        List<String> missing = new ArrayList<>();
        for (Manifest.StorePart store : catalog.stores().toList()) {
            examine(store).stream()
                    .filter(each -> !each.isGiven)
                    .distinct()
                    .forEach(each -> missing.add("Backup " + store.backup().number() + " has a store that needs key '"
                            + each.id + "', which was not given"));
        }
        return missing;
    }

    /** Reads the headers of a store's files. Skips the files that are unreadable, which verification reports. */
    private List<FileKey> examine(Manifest.StorePart store) throws IOException {
        List<FileKey> keys = new ArrayList<>();
        try (ChunkReader reader = storage.reader(store.manifest().key())) {
            for (Entry each : store.files(reader).values()) {
                keys.add(keyOf(each, reader));
            }
        } catch (StoreException listIsDamaged) {
            return List.of();
        }
        return keys;
    }

    private FileKey keyOf(Entry entry, ChunkReader reader) throws IOException {
        if (entry.pieces().isEmpty()) {
            return FileKey.NONE;
        }
        FileKey known = examined.get(entry.pieces().get(0));
        if (known == null) {
            String name = FileNames.last(entry.path());
            Folder file = new BackupFolder(Map.of(name, entry), reader, "");
            try {
                String id = StoreLayout.keyOf(file, name, null);
                known = new FileKey(id, id.isEmpty() || isGiven(file, name, storage.keys()));
            } catch (StoreException damaged) {
                return FileKey.NONE;
            }
            examined.put(entry.pieces().get(0), known);
        }
        return known;
    }

    private static boolean isGiven(Folder file, String name, @Nullable KeyProvider keys) throws IOException {
        try {
            return keys != null && !StoreLayout.keyOf(file, name, keys).isEmpty();
        } catch (RuntimeException missingOrWrong) {
            return false; // Providers throw exceptions of their own.
        }
    }

    /**
     * Stores the files of a backup's stores under the current key, and returns its new manifest, which is not saved
     * yet. Files whose key was not given stay as they are. Returns the given manifest if no file changes.
     */
    Manifest withCurrentKey(Manifest manifest) throws IOException {
        String current = storage.index().key();
        boolean changes = false;
        for (Manifest.StorePart each : manifest.stores().toList()) {
            changes |= idsOf(each).stream().anyMatch(id -> !id.isEmpty() && !id.equals(current))
                    && examine(each).stream().anyMatch(key -> mustChange(key, current));
        }
        return changes && manifest.isFinished() ? convert(manifest, current) : manifest;
    }

    private static boolean mustChange(FileKey key, String current) {
        return key.isGiven && !key.id.isEmpty() && !key.id.equals(current);
    }

    /** Rewrites the file list of a backup, with the data files of its stores encrypted by the current key. */
    private Manifest convert(Manifest manifest, String current) throws IOException {
        Map<String, SortedSet<String>> keysByStore = new HashMap<>();
        List<List<ChunkId>> written = new ArrayList<>();
        try (ChunkReader reader = storage.reader(manifest.key());
                PackWriter packs = storage.writer(() -> {})) {
            EntryWriter list = new EntryWriter(packs);
            for (Entry each : manifest.entries(reader)) {
                Entry entry = each;
                if (manifest.origin().isStoreFile(each.path()) && StoreLayout.isData(FileNames.last(each.path()))) {
                    FileKey key = keyOf(each, reader);
                    keysByStore
                            .computeIfAbsent(FileNames.parent(each.path()), _ -> new TreeSet<>())
                            .add(mustChange(key, current) ? current : key.id);
                    entry = mustChange(key, current) ? each.with(reencrypt(each, reader, packs, written)) : each;
                }
                Entry listed = entry;
                packs.then(() -> list.add(listed));
            }
            packs.flush();
            written.add(list.pieces());
            readBack(written);
            Origin origin = withKeys(manifest.origin(), keysByStore);
            return new Manifest(manifest.backup(), origin, true, list.pieces(), list.rest(), manifest.key());
        }
    }

    /** Records in an origin the keys that each of its stores now needs. */
    private static Origin withKeys(Origin origin, Map<String, SortedSet<String>> keysByStore) {
        keysByStore.values().forEach(each -> each.remove(""));
        return origin.withStores(origin.stores().stream()
                .map(each -> each.withKeys(keysByStore.getOrDefault(each.path(), new TreeSet<>())))
                .toList());
    }

    /** Returns the new chunks of a file; the list is complete once the packs are flushed. */
    private List<ChunkId> reencrypt(Entry entry, ChunkReader reader, PackWriter packs, List<List<ChunkId>> written)
            throws IOException {
        List<ChunkId> pieces = converted.get(entry.pieces());
        if (pieces == null) {
            String name = FileNames.last(entry.path());
            long end = entry.pieces().stream().mapToLong(reader::length).sum();
            try (DataFile file = new BackupFolder(Map.of(name, entry), reader, "").open(name);
                    InputStream bytes =
                            StoreLayout.withCurrentKey(file, name, end, Objects.requireNonNull(storage.keys()))) {
                pieces = new ContentWriter(packs)
                        .write(bytes::read, end, PackedRecord::of)
                        .pieces();
            }
            converted.put(entry.pieces(), pieces);
            written.add(pieces);
        }
        return pieces;
    }

    /** Throws unless the new chunks are intact in the repository, since they are about to replace the former ones. */
    private void readBack(List<List<ChunkId>> written) throws IOException {
        try (ChunkReader reader = storage.reader()) {
            for (List<ChunkId> pieces : written) {
                for (ChunkId each : pieces) {
                    var _ = reader.read(each);
                }
            }
        }
    }
}
