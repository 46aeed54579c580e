package dev.reknit.cli.render;

import dev.reknit.runtime.store.DataFile;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.internal.ForwardingFolder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.LongConsumer;

/** A folder that reports the number of bytes read from and written to it. */
final class CountingFolder extends ForwardingFolder {
    private final LongConsumer bytes;

    CountingFolder(Folder folder, LongConsumer bytes) {
        super(folder);
        this.bytes = bytes;
    }

    @Override
    public DataFile open(String name) throws IOException {
        return new CountingFile(super.open(name), bytes);
    }

    @Override
    public DataFile create(String name) throws IOException {
        return new CountingFile(super.create(name), bytes);
    }

    private record CountingFile(DataFile file, LongConsumer bytes) implements DataFile {
        @Override
        public int read(long position, ByteBuffer into) throws IOException {
            int read = file.read(position, into);
            bytes.accept(read);
            return read;
        }

        @Override
        public void write(long position, ByteBuffer data) throws IOException {
            bytes.accept(data.remaining());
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
