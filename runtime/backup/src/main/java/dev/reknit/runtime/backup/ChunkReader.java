package dev.reknit.runtime.backup;

import dev.reknit.runtime.store.BackupFile;
import dev.reknit.runtime.store.BackupFileReader;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.KeyProvider;
import dev.reknit.runtime.store.PackedRecord;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.runtime.store.internal.RemoteFolder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** Reads chunks, and checks each against its hash. Not thread-safe. */
final class ChunkReader implements AutoCloseable {
    private static final int MAX_OPEN = 16;

    private final ChunkIndex index;
    private final Folder folder;
    private final @Nullable KeyProvider keys;

    /** The packs that were read last. */
    private final Map<Long, BackupFileReader> open = new LinkedHashMap<>(MAX_OPEN, 0.75F, true);

    private LongConsumer onRead = bytes -> {};

    ChunkReader(ChunkIndex index, Folder folder, @Nullable KeyProvider keys) {
        this.index = index;
        this.folder = folder;
        this.keys = keys;
    }

    /**
     * Reads a chunk.
     *
     * @return valid until the next read
     * @throws StoreException if it is damaged or missing
     */
    ByteBuffer read(ChunkId id) throws IOException {
        while (true) {
            try {
                ByteBuffer piece = readOnce(id);
                onRead.accept(piece.remaining());
                return piece;
            } catch (NoSuchFileException | StoreException e) {
                if (!refresh()) {
                    throw e;
                }
            }
        }
    }

    /** Rereads the index, to find chunks that another process has moved to new packs. */
    private boolean refresh() throws IOException {
        close();
        return index.refresh(folder, keys);
    }

    /** Returns a copy of a chunk. */
    byte[] bytes(ChunkId id) throws IOException {
        ByteBuffer piece = read(id);
        byte[] bytes = new byte[piece.remaining()];
        piece.get(bytes);
        return bytes;
    }

    /** Reports the size of each chunk that is read, so that a rate limit covers verification too. */
    void onRead(LongConsumer listener) {
        onRead = listener;
    }

    /** Returns whether reading a chunk downloads it. */
    boolean isRemote() {
        return folder instanceof RemoteFolder;
    }

    ChunkIndex index() {
        return index;
    }

    private ByteBuffer readOnce(ChunkId id) throws IOException {
        ChunkIndex.Place place = checkIsThere(id);
        ByteBuffer piece = pack(place.pack()).read(place.offset(), place.stored());
        if (!ChunkId.of(piece).equals(id)) {
            throw new StoreException(
                    "The backups in " + folder + " are damaged: " + BackupFile.PACK.name(place.pack()) + ", at byte "
                            + place.offset() + ": the chunk does not match its hash",
                    null);
        }
        return piece;
    }

    /**
     * Returns the compression method of the chunk last read from a pack. Copying the chunk with the same method needs
     * no additional compression library.
     */
    Function<byte[], PackedRecord> packing(long pack) throws IOException {
        return pack(pack).wasZstandard() ? PackedRecord::fastest : PackedRecord::of;
    }

    /** Returns the place of a chunk; throws a {@link StoreException} if it is missing. */
    ChunkIndex.Place checkIsThere(ChunkId id) {
        ChunkIndex.Place place = index.place(id);
        if (place == null) {
            index.lackingKeys().values().stream().findFirst().ifPresent(lacking -> {
                throw new StoreException(
                        "Chunk " + id + " is in no readable pack of " + folder + ". " + lacking.getMessage(), null);
            });
            throw new StoreException(
                    "The backups in " + folder + " are damaged: chunk " + id
                            + " is in no intact pack. To see the affected files, run: reknit verify " + folder,
                    null);
        }
        return place;
    }

    /** Returns the length of a chunk; 0 if it is missing. */
    int length(ChunkId id) {
        ChunkIndex.Place place = index.place(id);
        return place == null ? 0 : place.length();
    }

    private BackupFileReader pack(long number) throws IOException {
        BackupFileReader known = open.get(number);
        if (known != null) {
            return known;
        }
        if (open.size() >= MAX_OPEN) {
            Iterator<BackupFileReader> oldest = open.values().iterator();
            oldest.next().close();
            oldest.remove();
        }
        BackupFileReader opened = BackupFileReader.open(folder, BackupFile.PACK, number, keys);
        open.put(number, opened);
        return opened;
    }

    @Override
    public void close() throws IOException {
        for (BackupFileReader each : open.values()) {
            each.close();
        }
        open.clear();
    }
}
