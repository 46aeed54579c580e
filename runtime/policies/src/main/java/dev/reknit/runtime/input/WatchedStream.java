package dev.reknit.runtime.input;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;

/** Notices whether a stream is read. */
final class WatchedStream extends FilterInputStream {
    final Position position;

    WatchedStream(InputStream stream) {
        super(stream);
        boolean marks = stream.markSupported();
        if (marks) {
            stream.mark(Position.MAX_KEPT);
        }
        this.position = new Position(this, stream::reset, marks);
    }

    @Override
    public int read() throws IOException {
        position.check();
        return position.moved(in.read());
    }

    @Override
    public int read(byte[] into, int from, int length) throws IOException {
        position.check();
        return position.moved(in.read(into, from, length));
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
