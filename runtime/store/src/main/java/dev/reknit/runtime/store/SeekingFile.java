package dev.reknit.runtime.store;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * A disk file that one thread at a time reads into heap buffers. An interrupt does not close it, so unlike a
 * {@link DiskFile} it needs no switch of threads, which costs more than a cached read.
 */
final class SeekingFile extends ReadFile {
    private final RandomAccessFile file;

    SeekingFile(Path path) throws IOException {
        file = new RandomAccessFile(path.toFile(), "r");
    }

    @Override
    public int read(long position, ByteBuffer into) throws IOException {
        int start = into.position();
        file.seek(position);
        while (into.hasRemaining()) {
            int read = file.read(into.array(), into.arrayOffset() + into.position(), into.remaining());
            if (read < 0) {
                break;
            }
            into.position(into.position() + read);
        }
        return into.position() - start;
    }

    @Override
    public long size() throws IOException {
        return file.length();
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
