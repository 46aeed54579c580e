package dev.reknit.runtime.backup;

import dev.reknit.runtime.store.DataFile;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.ReadFile;
import dev.reknit.runtime.store.ReadFolder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A read-only view of a store's files in a backup. Not thread-safe. */
final class BackupFolder extends ReadFolder {
    private static final byte[] ZEROS = new byte[8 << 10];
    private static final long MAX_CACHED_BYTES =
            Math.min(32 << 20, Runtime.getRuntime().maxMemory() / 16);

    private final Map<String, Entry> files;
    private final ChunkReader reader;
    private final String place;

    /** The store's own files, from which chunks are read if possible; null to read every chunk from the repository. */
    private @Nullable Folder original;

    private long lastKnownPack;

    /**
     * The most recently read chunks. They are cached because a view of a store reopens a pack of objects for each block
     * of that pack.
     */
    private final Map<ChunkId, byte[]> cached = new LinkedHashMap<>(16, 0.75F, true);

    private long cachedBytes;

    BackupFolder(Map<String, Entry> files, ChunkReader reader, String place) {
        this.files = new TreeMap<>(files);
        this.reader = reader;
        this.place = place;
    }

    /**
     * Saves downloads by reading from the store's own files. A chunk in a pack up to {@code lastPack} is read from the
     * store if the bytes there have the chunk's hash, so the content is exactly that of the backup.
     */
    BackupFolder preferring(Folder store, long lastPack) {
        original = store;
        lastKnownPack = lastPack;
        return this;
    }

    @Override
    public List<String> list() {
        return new ArrayList<>(files.keySet());
    }

    @Override
    public DataFile open(String name) throws IOException {
        Entry entry = files.get(name);
        if (entry == null) {
            throw new NoSuchFileException(name);
        }
        entry.pieces().forEach(reader::checkIsThere);
        return new ChunkedFile(name, entry);
    }

    @Override
    public void close() throws IOException {
        synchronized (reader) {
            reader.close();
        }
    }

    @Override
    public String toString() {
        return place;
    }

    private byte[] chunk(ChunkId id, String file, long offset) throws IOException {
        byte[] chunk = cached.get(id);
        if (chunk == null) {
            chunk = fromOriginal(id, file, offset);
            chunk = chunk == null ? reader.bytes(id) : chunk;
            cached.put(id, chunk);
            cachedBytes += chunk.length;
            Iterator<byte[]> oldest = cached.values().iterator();
            while (cachedBytes > MAX_CACHED_BYTES) {
                cachedBytes -= oldest.next().length;
                oldest.remove();
            }
        }
        return chunk;
    }

    private byte @Nullable [] fromOriginal(ChunkId id, String name, long offset) {
        ChunkIndex.Place stored = reader.checkIsThere(id);
        if (original == null || stored.pack() > lastKnownPack) {
            return null;
        }
        ByteBuffer bytes = ByteBuffer.allocate(stored.length());
        try (DataFile file = original.open(name)) {
            file.read(offset, bytes);
        } catch (IOException prunedOrUnreadable) {
            return null;
        }
        return ChunkId.of(bytes.clear()).equals(id) ? bytes.array() : null;
    }

    /** The chunks of a file in their order, then zeros up to its size. */
    private final class ChunkedFile extends ReadFile {
        private final String name;
        private final long size;
        private final List<ChunkId> chunkIds;

        /** The end offset of each chunk. */
        private final long[] ends;

        private int loadedIndex = -1;
        private byte[] loadedChunk = {};

        ChunkedFile(String name, Entry entry) {
            this.name = name;
            size = entry.size();
            chunkIds = entry.pieces();
            ends = new long[chunkIds.size()];
            long end = 0;
            for (int i = 0; i < ends.length; i++) {
                end += reader.length(chunkIds.get(i));
                ends[i] = end;
            }
        }

        @Override
        public int read(long position, ByteBuffer into) throws IOException {
            synchronized (reader) {
                int begun = into.position();
                long at = position;
                while (into.hasRemaining() && at < size) {
                    int index = indexOf(at);
                    if (index == ends.length) {
                        int length = (int) Math.min(Math.min(into.remaining(), ZEROS.length), size - at);
                        into.put(ZEROS, 0, length);
                        at += length;
                    } else {
                        load(index);
                        int from = (int) (at - (ends[index] - loadedChunk.length));
                        int length = Math.min(into.remaining(), loadedChunk.length - from);
                        into.put(loadedChunk, from, length);
                        at += length;
                    }
                }
                return into.position() - begun;
            }
        }

        private int indexOf(long position) {
            int index = Math.max(0, loadedIndex);
            while (index > 0 && ends[index - 1] > position) {
                index--;
            }
            while (index < ends.length && ends[index] <= position) {
                index++;
            }
            return index;
        }

        private void load(int index) throws IOException {
            if (index != loadedIndex) {
                loadedChunk = chunk(chunkIds.get(index), name, index == 0 ? 0 : ends[index - 1]);
                loadedIndex = index;
            }
        }

        @Override
        public long size() {
            return size;
        }
    }
}
