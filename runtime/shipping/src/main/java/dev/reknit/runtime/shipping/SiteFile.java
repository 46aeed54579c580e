package dev.reknit.runtime.shipping;

import dev.reknit.runtime.store.IoThread;
import dev.reknit.runtime.store.ReadFile;
import dev.reknit.runtime.store.internal.Parallel;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.concurrent.FutureTask;

/**
 * Reads an object of a site by ranges. The first reads (a header, one record, and the first large chunks) fetch exactly
 * the requested bytes. Further reads go through cached blocks. Once the access is sequential, the following blocks are
 * fetched in parallel.
 */
final class SiteFile extends ReadFile {
    private static final int BLOCK = 1 << 20;

    /** An object up to this size is fetched as one block, and a read of at least this size counts as large. */
    private static final int SMALL = 64 << 10;

    /** The number of initial reads that are exact whatever their size. */
    private static final int EXACT_READS = 2;

    private final Site site;
    private final String name;
    private final long size;
    private final ObjectCache<Range, FutureTask<byte[]>> cache;
    private int reads;

    /** The number of bytes that were fetched exactly as requested, instead of in blocks. */
    private long exactBytes;

    /**
     * The offset of the block that was read last. Initially the one before the first, so that reading from the start is
     * sequential.
     */
    private long lastBlock = -BLOCK;

    record Range(String object, long offset, int length) {}

    SiteFile(Site site, String name, long size, ObjectCache<Range, FutureTask<byte[]>> cache) {
        this.site = site;
        this.name = name;
        this.size = size;
        this.cache = cache;
    }

    @Override
    public synchronized int read(long position, ByteBuffer into) throws IOException {
        long end = Math.min(size, position + into.remaining());
        boolean isExact = false;
        if (size > SMALL) {
            isExact = isExactRead(end - position);
            reads++;
        }
        exactBytes += isExact ? Math.max(0, end - position) : 0;
        long at = position;
        while (at < end) {
            Range range = isExact ? new Range(name, at, (int) (end - at)) : blockAt(at);
            byte[] bytes = await(range);
            int length = (int) (Math.min(end, range.offset + bytes.length) - at);
            if (length <= 0) {
                break;
            }
            into.put(bytes, (int) (at - range.offset), length);
            at += length;
        }
        return (int) (at - position);
    }

    /** Returns whether a read is one of the first, or is large while the exact reads amount to less than a block. */
    private boolean isExactRead(long length) {
        return reads < EXACT_READS || (length >= SMALL && exactBytes < BLOCK);
    }

    /** Returns the block that contains a position, and starts to prefetch if it follows the previous block. */
    private Range blockAt(long position) {
        long start = position - position % BLOCK;
        if (start == lastBlock + BLOCK) {
            for (long at = start; at < Math.min(size, start + (long) Parallel.TRANSFERS * BLOCK); at += BLOCK) {
                var _ = fetch(block(at));
            }
        }
        lastBlock = start;
        return block(start);
    }

    private Range block(long start) {
        return new Range(name, start, (int) Math.min(BLOCK, size - start));
    }

    private byte[] await(Range range) throws IOException {
        try {
            return IoThread.await(fetch(range));
        } catch (IOException e) {
            cache.clear();
            throw e;
        }
    }

    private FutureTask<byte[]> fetch(Range range) {
        FutureTask<byte[]> task = cache.get(range);
        if (task == null) {
            task = IoThread.begin(() -> {
                byte[] bytes = site.readRange(name, range.offset, range.length);
                if (bytes == null) {
                    throw new NoSuchFileException(name);
                }
                return bytes;
            });
            cache.put(range, task, range.length);
        }
        return task;
    }

    @Override
    public long size() {
        return size;
    }
}
