package dev.reknit.runtime.input;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;

/** Notices whether a stream is read. */
final class WatchedStream extends FilterInputStream implements Input {
    private final Position position;

    WatchedStream(InputStream stream) {
        super(stream);
        boolean marks = stream.markSupported();
        if (marks) {
            stream.mark(Position.MAX_KEPT);
        }
        this.position = new Position(stream::reset, marks);
    }

    @Override
    public Object given() {
        return this;
    }

    @Override
    public boolean rewind() {
        return position.rewind();
    }

    @Override
    public int read() throws IOException {
        position.check();
        int read = in.read();
        position.moved(read);
        return read;
    }

    @Override
    public int read(byte[] into, int from, int length) throws IOException {
        position.check();
        int read = in.read(into, from, length);
        position.moved(read);
        return read;
    }

    @Override
    public long skip(long count) throws IOException {
        position.check();
        position.moved(0);
        return in.skip(count);
    }

    @Override
    public void close() throws IOException {
        position.moved(0);
        in.close();
    }

    @Override
    public synchronized void mark(int limit) {
        in.mark(position.mark(limit));
    }
}
