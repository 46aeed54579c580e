package dev.reknit.runtime.store;

import dev.reknit.runtime.store.internal.ForwardingFolder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;

/** A folder that counts and blocks each fsync of a file after {@link #hold}, until the test releases it. */
final class HeldForces extends ForwardingFolder {
    private final AtomicInteger forces = new AtomicInteger();
    private final Semaphore held = new Semaphore(0);
    private final Semaphore released = new Semaphore(0);
    private volatile boolean holding;

    HeldForces(Folder folder) {
        super(folder);
    }

    void hold() {
        forces.set(0);
        holding = true;
    }

    /** Returns when an fsync is blocked; each one is reported once. */
    void awaitHeld() {
        held.acquireUninterruptibly();
    }

    /** Releases one fsync. */
    void release() {
        released.release();
    }

    /** Releases all blocked and future fsyncs. */
    void releaseAll() {
        holding = false;
        released.release();
    }

    /** Returns the number of fsyncs since {@link #hold}. */
    int forces() {
        return forces.get();
    }

    private void force(DataFile file) throws IOException {
        forces.incrementAndGet();
        if (holding) {
            held.release();
            released.acquireUninterruptibly();
        }
        file.force();
    }

    @Override
    public DataFile create(String name) throws IOException {
        return new HeldFile(super.create(name));
    }

    @Override
    public DataFile open(String name) throws IOException {
        return new HeldFile(super.open(name));
    }

    private final class HeldFile implements DataFile {
        private final DataFile file;

        HeldFile(DataFile file) {
            this.file = file;
        }

        @Override
        public void write(long position, ByteBuffer data) throws IOException {
            file.write(position, data);
        }

        @Override
        public int read(long position, ByteBuffer into) throws IOException {
            return file.read(position, into);
        }

        @Override
        public void force() throws IOException {
            HeldForces.this.force(file);
        }

        @Override
        public void truncate(long size) throws IOException {
            file.truncate(size);
        }

        @Override
        public long size() throws IOException {
            return file.size();
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }
}
