package dev.reknit.runtime.store;

import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * The base class of read-only files.
 *
 * @hidden Internal; not part of the API.
 */
public abstract class ReadFile implements DataFile {
    @Override
    public final void write(long position, ByteBuffer data) throws IOException {
        throw ReadFolder.refused();
    }

    @Override
    public final void force() throws IOException {
        throw ReadFolder.refused();
    }

    @Override
    public final void truncate(long size) throws IOException {
        throw ReadFolder.refused();
    }

    @Override
    public void close() throws IOException {}
}
