package dev.reknit.runtime.input;

import java.io.FilterReader;
import java.io.IOException;
import java.io.Reader;

/** Notices whether a reader is read. */
final class WatchedReader extends FilterReader {
    final Position position;

    WatchedReader(Reader reader) {
        super(reader);
        this.position = new Position(this, reader::reset, marks(reader));
    }

    private static boolean marks(Reader reader) {
        try {
            if (reader.markSupported()) {
                reader.mark(Position.MAX_KEPT);
                return true;
            }
        } catch (IOException closed) {
            // Ignored: the attempt will encounter the failure itself.
        }
        return false;
    }

    @Override
    public int read() throws IOException {
        position.check();
        return position.moved(in.read());
    }

    @Override
    public int read(char[] into, int from, int length) throws IOException {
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
    public void mark(int limit) throws IOException {
        in.mark(position.mark(limit));
    }
}
