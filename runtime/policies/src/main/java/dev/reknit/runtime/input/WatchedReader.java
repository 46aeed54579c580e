package dev.reknit.runtime.input;

import java.io.FilterReader;
import java.io.IOException;
import java.io.Reader;

/** Notices whether a reader is read. */
final class WatchedReader extends FilterReader implements Input {
    private final Position position;

    WatchedReader(Reader reader) {
        super(reader);
        this.position = new Position(reader::reset, marks(reader));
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
    public int read(char[] into, int from, int length) throws IOException {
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
    public void mark(int limit) throws IOException {
        in.mark(position.mark(limit));
    }
}
