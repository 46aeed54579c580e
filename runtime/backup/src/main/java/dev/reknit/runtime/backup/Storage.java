package dev.reknit.runtime.backup;

import dev.reknit.runtime.store.BackupFile;
import dev.reknit.runtime.store.BackupFileWriter;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.KeyProvider;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** The folder of a repository, with its keys and its cached index. Not thread-safe. */
final class Storage {
    private final Folder folder;
    private final @Nullable KeyProvider keys;
    private final int packBytes;
    private @Nullable ChunkIndex index;
    /** The highest pack number that a manifest has recorded. */
    private long lastPack;

    Storage(Folder folder, @Nullable KeyProvider keys, int packBytes) {
        this.folder = folder;
        this.keys = keys;
        this.packBytes = packBytes;
    }

    Folder folder() {
        return folder;
    }

    @Nullable
    KeyProvider keys() {
        return keys;
    }

    Catalog catalog() throws IOException {
        Catalog catalog = new Catalog(folder, keys);
        catalog.all()
                .forEach(each -> lastPack = Math.max(lastPack, each.origin().lastPack()));
        return catalog;
    }

    /**
     * Prepares the repository for writing. Discards partial files and syncs the folder, because a killed process may
     * have left a partial file, or a file whose name is not durable yet.
     */
    void recover() throws IOException {
        BackupFileWriter.discard(folder, BackupFile.PACK);
        BackupFileWriter.discard(folder, BackupFile.BACKUP);
        folder.sync();
    }

    /** Returns the chunk index for the current key. */
    ChunkIndex index() throws IOException {
        ChunkIndex known = index;
        if (known == null) {
            known = ChunkIndex.of(folder, keys);
            index = known;
        }
        known.skipTo(lastPack);
        return known;
    }

    /** Prepares for an operation: the current key may have been rotated, and another process may have written. */
    void refresh() throws IOException {
        if (index != null) {
            index = index.under(RepositoryKeys.current(keys));
            index.refresh(folder, keys);
        }
    }

    void discardIndex() {
        index = null;
    }

    ChunkReader reader() throws IOException {
        return reader(index().key());
    }

    ChunkReader reader(String key) throws IOException {
        return new ChunkReader(index().under(key), folder, keys);
    }

    PackWriter writer(PackWriter.Step afterPack) throws IOException {
        return new PackWriter(index(), folder, keys, packBytes, afterPack);
    }

    ChunkCollector collector(String key) throws IOException {
        return new ChunkCollector(index().under(key), folder, keys, packBytes);
    }
}
