package dev.reknit.runtime.backup;

import dev.reknit.runtime.store.DataFile;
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

/** The files of a store as backups have them, to be read like those of a store that nobody writes to. For one thread at a time. */
final class BackupFolder extends ReadFolder {
    private static final byte[] ZEROS = new byte[8 << 10];
    private static final long MAX_CACHED_BYTES =
            Math.min(32 << 20, Runtime.getRuntime().maxMemory() / 16);

    private final Map<String, Entry> files;
    private final PieceReader reader;
    private final String place;

    /** The chunks that were read last. A view of a store opens a pack of objects anew for each of its blocks. */
    private final Map<PieceId, byte[]> cached = new LinkedHashMap<>(16, 0.75F, true);

    private long cachedBytes;

    BackupFolder(Map<String, Entry> files, PieceReader reader, String place) {
        this.files = new TreeMap<>(files);
        this.reader = reader;
        this.place = place;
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
        return new PieceFile(entry);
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

    private byte[] chunk(PieceId id) throws IOException {
        byte[] chunk = cached.get(id);
        if (chunk == null) {
            chunk = reader.bytes(id);
            cached.put(id, chunk);
            cachedBytes += chunk.length;
            for (Iterator<byte[]> oldest = cached.values().iterator();
                    cachedBytes > MAX_CACHED_BYTES;
                    oldest.remove()) {
                cachedBytes -= oldest.next().length;
            }
        }
        return chunk;
    }

    /** The pieces of a file, one behind the other, then 0 up to its size. */
    private final class PieceFile extends ReadFile {
        private final long size;
        private final List<PieceId> pieces;

        /** Where each piece ends. */
        private final long[] ends;

        private int loaded = -1;
        private byte[] piece = {};

        PieceFile(Entry entry) {
            size = entry.size();
            pieces = entry.pieces();
            ends = new long[pieces.size()];
            long end = 0;
            for (int i = 0; i < ends.length; i++) {
                end += reader.length(pieces.get(i));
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
                        int from = (int) (at - (ends[index] - piece.length));
                        int length = Math.min(into.remaining(), piece.length - from);
                        into.put(piece, from, length);
                        at += length;
                    }
                }
                return into.position() - begun;
            }
        }

        private int indexOf(long position) {
            int index = Math.max(0, loaded);
            while (index > 0 && ends[index - 1] > position) {
                index--;
            }
            while (index < ends.length && ends[index] <= position) {
                index++;
            }
            return index;
        }

        private void load(int index) throws IOException {
            if (index != loaded) {
                piece = chunk(pieces.get(index));
                loaded = index;
            }
        }

        @Override
        public long size() {
            return size;
        }
    }
}
