package dev.reknit.benchmarks.store;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.eclipse.store.storage.embedded.types.EmbeddedStorage;
import org.eclipse.store.storage.embedded.types.EmbeddedStorageManager;
import org.jspecify.annotations.Nullable;

/**
 * A linked list of objects; an append stores the previous tail and the new one. {@code store()} writes without an
 * fsync.
 */
final class EclipseStoreJournal implements Journal {
    private final EmbeddedStorageManager storage;
    private final Link first = new Link(new byte[Long.BYTES]);
    private Link last = first;

    /** The lock is fair; otherwise most threads would starve for a whole iteration. */
    private final Lock turn = new ReentrantLock(true);

    /** One record, with a reference to the next link. */
    static final class Link {
        final byte[] record;

        @Nullable
        Link next;

        Link(byte[] record) {
            this.record = record;
        }
    }

    EclipseStoreJournal(Path folder) {
        storage = EmbeddedStorage.start(first, folder);
    }

    @Override
    public void append(byte[] record) {
        Link link = new Link(record.clone());
        turn.lock();
        try {
            last.next = link;
            storage.store(last);
            last = link;
        } finally {
            turn.unlock();
        }
    }

    @Override
    public void fill(Iterable<byte[]> records) {
        throw new UnsupportedOperationException();
    }

    @Override
    public long replay() {
        long total = 0;
        for (Link each = first; each != null; each = each.next) {
            total += ByteBuffer.wrap(each.record).getLong();
        }
        return total;
    }

    @Override
    public void close() {
        storage.shutdown();
    }
}
