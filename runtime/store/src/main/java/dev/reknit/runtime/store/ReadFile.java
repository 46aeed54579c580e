package dev.reknit.runtime.store;

import java.io.IOException;
import java.nio.ByteBuffer;

/** A file that nobody changes. */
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
