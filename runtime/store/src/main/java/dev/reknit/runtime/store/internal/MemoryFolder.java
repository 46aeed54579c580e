package dev.reknit.runtime.store.internal;

import dev.reknit.runtime.store.DataFile;
import dev.reknit.runtime.store.Folder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/** The files of one object of a shared store, while a tool reads or prepares them in memory. Thread-safe. */
public class MemoryFolder implements Folder {
    private final String place;
    private final NavigableMap<String, MemoryFile> files = new ConcurrentSkipListMap<>();

    /** Creates an empty folder; {@code place} names it in messages. */
    public MemoryFolder(String place) {
        this.place = place;
    }

    @Override
    public DataFile create(String name) throws IOException {
        MemoryFile file = new MemoryFile();
        if (files.putIfAbsent(name, file) != null) {
            throw new FileAlreadyExistsException(name);
        }
        return file;
    }

    @Override
    public DataFile open(String name) throws IOException {
        return existing(name, files.get(name));
    }

    @Override
    public void rename(String from, String to) throws IOException {
        files.put(to, existing(from, files.remove(from)));
    }

    @Override
    public void delete(String name) throws IOException {
        existing(name, files.remove(name));
    }

    private static MemoryFile existing(String name, @Nullable MemoryFile file) throws NoSuchFileException {
        if (file == null) {
            throw new NoSuchFileException(name);
        }
        return file;
    }

    @Override
    public List<String> list() {
        return new ArrayList<>(files.keySet());
    }

    @Override
    public void sync() {}

    @Override
    public void close() {}

    @Override
    public String toString() {
        return place;
    }

    private static final class MemoryFile implements DataFile {
        private static final int MAX_BYTES = Integer.MAX_VALUE - 8;

        /** All bytes from {@link #size} on are 0. */
        private byte[] bytes = new byte[0];

        private int size;

        @Override
        public synchronized void write(long position, ByteBuffer data) throws IOException {
            long end = position + data.remaining();
            if (end > MAX_BYTES) {
                throw new IOException("a file of the object has more than 2 GiB");
            }
            if (end > bytes.length) {
                bytes = Arrays.copyOf(bytes, (int) Math.min(MAX_BYTES, Math.max(end, 2L * bytes.length)));
            }
            data.get(bytes, (int) position, data.remaining());
            size = Math.max(size, (int) end);
        }

        @Override
        public synchronized int read(long position, ByteBuffer into) {
            int length = (int) Math.max(0, Math.min(into.remaining(), size - position));
            into.put(bytes, (int) Math.min(position, size), length);
            return length;
        }

        @Override
        public void force() {}

        @Override
        public synchronized void truncate(long length) {
            if (length < size) {
                Arrays.fill(bytes, (int) length, size, (byte) 0);
                size = (int) length;
            }
        }

        @Override
        public synchronized long size() {
            return size;
        }

        @Override
        public void close() {}
    }
}
