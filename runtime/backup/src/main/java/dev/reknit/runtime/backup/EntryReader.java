package dev.reknit.runtime.backup;

import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import org.jspecify.annotations.Nullable;

/** Reads the file list of a backup, one chunk at a time. */
final class EntryReader implements Iterator<Entry> {
    private final DataInputStream in;
    private @Nullable Entry next;

    EntryReader(List<ChunkId> pieces, byte[] rest, ChunkReader reader) {
        in = new DataInputStream(new BufferedInputStream(new Pieces(pieces.iterator(), rest, reader)));
        next = load();
    }

    private @Nullable Entry load() {
        try {
            in.mark(1);
            return in.read() < 0 ? null : resetAndRead();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Entry resetAndRead() throws IOException {
        in.reset();
        return Entry.read(in);
    }

    @Override
    public boolean hasNext() {
        return next != null;
    }

    /** Returns the next entry without consuming it; null at the end. */
    @Nullable
    Entry peek() {
        return next;
    }

    @Override
    public Entry next() {
        Entry result = next;
        if (result == null) {
            throw new NoSuchElementException();
        }
        next = load();
        return result;
    }

    /** The concatenated bytes of all chunks. */
    private static final class Pieces extends InputStream {
        private final Iterator<ChunkId> pieces;
        private final ChunkReader reader;
        private byte @Nullable [] rest;
        private ByteArrayInputStream bytes = new ByteArrayInputStream(new byte[0]);

        Pieces(Iterator<ChunkId> pieces, byte[] rest, ChunkReader reader) {
            this.pieces = pieces;
            this.rest = rest;
            this.reader = reader;
        }

        private boolean load() throws IOException {
            while (bytes.available() == 0) {
                byte[] last = rest;
                if (pieces.hasNext()) {
                    bytes = new ByteArrayInputStream(reader.bytes(pieces.next()));
                } else if (last != null) {
                    rest = null;
                    bytes = new ByteArrayInputStream(last);
                } else {
                    return false;
                }
            }
            return true;
        }

        @Override
        public int read() throws IOException {
            return load() ? bytes.read() : -1;
        }

        @Override
        public int read(byte[] into, int from, int length) throws IOException {
            return load() ? bytes.read(into, from, length) : -1;
        }
    }
}
