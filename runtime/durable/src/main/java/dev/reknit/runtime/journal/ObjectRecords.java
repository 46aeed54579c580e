package dev.reknit.runtime.journal;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.reknit.runtime.journal.records.JournalRecord;
import dev.reknit.runtime.store.RecordReader;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.StoreException;
import java.lang.ref.SoftReference;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reads the journal records of one object. When many objects are recovered from one journal, the first few each scan
 * the journal. The journal is then read once for all remaining objects, and their records are kept in memory. Without
 * this cache, recovery would take quadratic time. Thread-safe.
 */
final class ObjectRecords {
    /**
     * The number of scans before the records are cached in memory. Each object makes two scans: one for its
     * checkpoints, and one for its calls.
     */
    private static final int MAX_SCANS = 4;

    private static final long MAX_BYTES = Runtime.getRuntime().maxMemory() / 8;

    @GuardedBy("this")
    private int scans;
    /**
     * Whether caching was abandoned because the journal is too large or is damaged. Each object then scans the journal
     * itself.
     */
    @GuardedBy("this")
    private boolean isCacheAbandoned;

    @GuardedBy("this")
    private SoftReference<@Nullable Sorted> cache = new SoftReference<>(null);

    private record Kept(long position, int type, byte[] data) {}

    /** The records up to a position, by the id of their object. */
    private static final class Sorted implements RecordReader {
        private final Map<Long, List<Kept>> byObject = new HashMap<>();
        private long until;
        private long bytes;

        @Override
        public void read(long position, int type, ByteBuffer data) {
            until = position;
            JournalRecord record = JournalRecord.read(position, type, data);
            if (record instanceof JournalRecord.Commit redo) {
                redo.commit().sections().forEach(each -> keep(each.object(), position, type, data.duplicate()));
            } else if (record instanceof JournalRecord.OfObject ofObject && !(record instanceof JournalRecord.Abort)) {
                keep(ofObject.object(), position, type, data);
            }
        }

        private void keep(long object, long position, int type, ByteBuffer data) {
            if (object == 0 || bytes > MAX_BYTES) {
                return;
            }
            byte[] copy = new byte[data.remaining()];
            data.get(copy);
            bytes += copy.length;
            byObject.computeIfAbsent(object, _ -> new ArrayList<>()).add(new Kept(position, type, copy));
        }
    }

    /**
     * Reads the declarations, calls and checkpoints of an object. Records of other objects may be among them.
     *
     * @param from the first position
     * @throws StoreException if the journal cannot be read
     */
    void read(Store store, LoggedObject object, long from, RecordReader reader) {
        Sorted all = cacheIfWorthwhile(store);
        List<Kept> records = all == null ? null : find(all, object);
        if (all == null || records == null) {
            store.read(from, reader);
            return;
        }
        for (Kept each : records) {
            if (each.position() >= from) {
                reader.read(each.position(), each.type(), ByteBuffer.wrap(each.data()));
            }
        }
        if (object.last() > all.until) {
            store.read(Math.max(from, all.until + 1), reader);
        }
    }

    /** Drops the records of an object that was recovered. */
    synchronized void forget(LoggedObject object) {
        Sorted all = cache.get();
        if (all != null) {
            all.byObject.remove(object.number());
        }
    }

    private synchronized @Nullable List<Kept> find(Sorted all, LoggedObject object) {
        return all.byObject.get(object.number());
    }

    private synchronized @Nullable Sorted cacheIfWorthwhile(Store store) {
        Sorted all = cache.get();
        if (all != null || isCacheAbandoned || ++scans <= MAX_SCANS) {
            return all;
        }
        all = new Sorted();
        try {
            store.read(store.first(), all);
        } catch (IllegalArgumentException pruned) {
            return null; // The next attempt starts at the new first position.
        } catch (StoreException damaged) {
            isCacheAbandoned = true; // The records that an object needs may still be intact.
            return null;
        }
        isCacheAbandoned = all.bytes > MAX_BYTES;
        if (isCacheAbandoned) {
            return null;
        }
        cache = new SoftReference<>(all);
        return all;
    }
}
