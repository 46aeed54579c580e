package dev.reknit.runtime.durable.registry;

import dev.reknit.runtime.store.DataFile;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.internal.ForwardingFolder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicLong;

/** Counts the bytes that are read from a folder. */
final class CountingFolder extends ForwardingFolder {
    private final AtomicLong bytesRead;

    CountingFolder(Folder folder, AtomicLong bytesRead) {
        super(folder);
        this.bytesRead = bytesRead;
    }

    @Override
    public DataFile create(String name) throws IOException {
        return new Counted(super.create(name), bytesRead);
    }

    @Override
    public DataFile open(String name) throws IOException {
        return new Counted(super.open(name), bytesRead);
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
