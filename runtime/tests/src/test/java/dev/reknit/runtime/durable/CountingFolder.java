package dev.reknit.runtime.durable;

import dev.reknit.runtime.store.DataFile;
import dev.reknit.runtime.store.Folder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/** Counts the bytes that are read from a folder. */
record CountingFolder(Folder folder, AtomicLong bytesRead) implements Folder {
    @Override
    public DataFile create(String name) throws IOException {
        return new Counted(folder.create(name), bytesRead);
    }

    @Override
    public DataFile open(String name) throws IOException {
        return new Counted(folder.open(name), bytesRead);
    }

    @Override
    public void rename(String from, String to) throws IOException {
        folder.rename(from, to);
    }

    @Override
    public void delete(String name) throws IOException {
        folder.delete(name);
    }

    @Override
    public List<String> list() throws IOException {
        return folder.list();
    }

    @Override
    public void sync() throws IOException {
        folder.sync();
    }

    @Override
    public void close() throws IOException {
        folder.close();
    }

    private record Counted(DataFile file, AtomicLong bytesRead) implements DataFile {
        @Override
        public int read(long position, ByteBuffer into) throws IOException {
            int bytes = file.read(position, into);
            bytesRead.addAndGet(bytes);
            return bytes;
        }

        @Override
        public void write(long position, ByteBuffer data) throws IOException {
            file.write(position, data);
        }

        @Override
        public void force() throws IOException {
            file.force();
        }

        @Override
        public void truncate(long size) throws IOException {
            file.truncate(size);
        }

        @Override
        public long size() throws IOException {
            return file.size();
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }
}
