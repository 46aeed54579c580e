package dev.reknit.runtime.store;

import java.io.IOException;
import java.nio.ByteBuffer;

/** A read-only file whose bytes from an offset on read as 0. */
final class FilePrefix extends ReadFile {
    private final DataFile file;
    private final long end;
    private final boolean ownsFile;

    FilePrefix(DataFile file, long end, boolean ownsFile) {
        this.file = file;
        this.end = end;
        this.ownsFile = ownsFile;
    }

    @Override
    public int read(long position, ByteBuffer into) throws IOException {
        int from = into.position();
        int read = file.read(position, into);
        for (long at = Math.max(end, position); at < position + read; at++) {
            into.put(from + (int) (at - position), (byte) 0);
        }
        return read;
    }

    @Override
    public long size() throws IOException {
        return file.size();
    }

    @Override
    public void close() throws IOException {
        if (ownsFile) {
            file.close();
        }
    }
}
