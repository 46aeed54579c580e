package dev.reknit.runtime.shipping;

import dev.reknit.runtime.store.DataFile;
import dev.reknit.runtime.store.ReadFile;
import dev.reknit.runtime.store.ReadFolder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Reads shipped files in place. Closing it closes the site. */
final class ShippedFolder extends ReadFolder {
    private final Download download;
    private final Map<String, ShippedFile> files;

    ShippedFolder(Download download, Map<String, ShippedFile> files) {
        this.download = download;
        this.files = files;
    }

    @Override
    public List<String> list() {
        return new ArrayList<>(new TreeSet<>(files.keySet()));
    }

    @Override
    public DataFile open(String name) throws IOException {
        ShippedFile file = files.get(name);
        if (file == null) {
            throw new NoSuchFileException(name);
        }
        return new Reader(file);
    }

    @Override
    public void close() {
        download.site().close();
    }

    @Override
    public String toString() {
        return download.site().toString();
    }

    private final class Reader extends ReadFile {
        private final ShippedFile file;
        private @Nullable Extent loaded;
        private byte[] bytes = {};

        Reader(ShippedFile file) {
            this.file = file;
        }

        @Override
        public synchronized int read(long position, ByteBuffer into) throws IOException {
            long end = Math.max(position, Math.min(file.size(), position + into.remaining()));
            long at = position;
            long start = 0;
            for (Extent each : file.extents()) {
                long length = Math.min(end, start + each.length()) - at;
                if (length > 0) {
                    bytes = each.equals(loaded) ? bytes : download.fetch(each);
                    loaded = each;
                    into.put(bytes, (int) (at - start), (int) length);
                    at += length;
                }
                start += each.length();
            }
            into.put(new byte[(int) (end - at)]);
            return (int) (end - position);
        }

        @Override
        public long size() {
            return file.size();
        }
    }
}
