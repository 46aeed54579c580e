package dev.reknit.runtime.backup;

import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.KeyProvider;
import dev.reknit.runtime.store.StoreLayout;
import dev.reknit.runtime.store.internal.History;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Looks up files in earlier backups. Their lists are in traversal order, so they are streamed alongside the traversal
 * and take no memory. The first backup that has a file unchanged is used.
 */
final class KnownFiles {
    private final List<EntryReader> lists;
    private final ChunkIndex index;
    private final List<Manifest> bases;
    private final ChunkReader reader;
    private final @Nullable KeyProvider keys;

    KnownFiles(List<Manifest> bases, ChunkReader reader, @Nullable KeyProvider keys) {
        this.bases = bases;
        this.reader = reader;
        this.keys = keys;
        lists = bases.stream()
                .map(each -> new EntryReader(each.list(), each.rest(), reader))
                .toList();
        index = reader.index();
    }

    /** Returns the entry with its known chunks; null if the file has to be read. Called in the order of the paths. */
    @Nullable
    Entry unchanged(Entry found) {
        Entry unchanged = null;
        for (EntryReader each : lists) {
            Entry next = each.peek();
            while (next != null && Entry.compare(next.path(), found.path()) < 0) {
                each.next();
                next = each.peek();
            }
            boolean isSame = next != null && next.path().equals(found.path()) && found.isAsIn(next);
            if (unchanged == null && isSame && next != null && index.hasAll(next.pieces())) {
                unchanged = found.with(next.pieces());
            }
        }
        return unchanged;
    }

    /**
     * Prepares the backup of the store at a path relative to the source, using the store's files from earlier backups.
     */
    StoreBackup store(Folder store, String path, BackupWriter writer) throws IOException {
        History history = History.of(store);
        Map<String, Entry> files = new HashMap<>();
        bases.stream()
                .flatMap(Manifest::stores)
                .filter(each -> each.mark().path().equals(path))
                .forEach(each -> each.files(reader).forEach((name, entry) -> {
                    // A segment of an abandoned history may have other records of the same number and size.
                    if (!StoreLayout.isSegment(name) || each.info().history().sharedWith(history) >= entry.file() - 1) {
                        files.putIfAbsent(name, entry);
                    }
                }));
        long lastKnownPack = reader.isRemote()
                ? bases.stream()
                        .filter(Manifest::isFinished)
                        .mapToLong(each -> each.origin().lastPack())
                        .max()
                        .orElse(0)
                : 0;
        return new StoreBackup(store, path, files, writer, reader, keys, lastKnownPack);
    }
}
