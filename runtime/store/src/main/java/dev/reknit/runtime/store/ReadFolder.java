package dev.reknit.runtime.store;

import java.io.IOException;

/**
 * The base class of read-only folders.
 *
 * @hidden Internal; not part of the API.
 */
public abstract class ReadFolder implements Folder {
    static IOException refused() {
        return new IOException("it is open for reading only");
    }

    @Override
    public final DataFile create(String name) throws IOException {
        throw refused();
    }

    @Override
    public final void rename(String from, String to) throws IOException {
        throw refused();
    }

    @Override
    public final void delete(String name) throws IOException {
        throw refused();
    }

    @Override
    public final void sync() throws IOException {
        throw refused();
    }

    @Override
    public void close() throws IOException {}
}
