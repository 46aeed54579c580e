package dev.reknit.runtime.shipping;

import dev.reknit.runtime.store.ForwardingStore;
import dev.reknit.runtime.store.RecordEraser;
import dev.reknit.runtime.store.RecordReader;
import dev.reknit.runtime.store.Snapshot;
import dev.reknit.runtime.store.SnapshotWriter;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.StoreException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A store whose files can be <i>pinned</i> at one moment while calls continue, so that a shipment can read them: the
 * deletion of a pinned snapshot is deferred until the pin is released. There is at most one pin at a time. Thread-safe.
 *
 * <p>The journal is pruned only as far as the last shipped state allows. Records that a takeover leaves unshipped
 * therefore remain, together with the declarations needed to read them. So pruning takes three steps: {@link #prune}
 * notes the position for the next pin, {@link #shipped} confirms that pin, and a later {@code prune} or {@link
 * #pruneRest} deletes the records.
 */
final class PinnedStore extends ForwardingStore {
    /** The snapshots (checkpoint files and packs) that are not deleted, by number. */
    private final SortedMap<Long, Snapshot> snapshots = new TreeMap<>();

    private final Set<Snapshot> pendingDeletions = new LinkedHashSet<>();

    /** A cached list of {@link #snapshots}, so that pins are cheap to create and compare; empty after a change. */
    private List<Snapshot> snapshotList = List.of();

    /** Whether a pin exists. {@link #pin} sets this flag unless an erasure is running, and {@link #unpin} clears it. */
    private boolean pinned;

    /** The number of the newest snapshot in the pin. Later ones may be deleted at once. */
    private long newestPinned;

    /** The argument of the last call of {@link #prune}, which {@link #pruneRest} repeats. */
    private long lastPruneRequest;

    /** The highest durable position to which pruning was ever requested. A pin needs no journal before it. */
    private long nextPinFirst;

    /** The first journal position of the last shipped state, beyond which nothing is pruned. */
    private long shippedPinFirst;

    /** The number of erasures that have begun. */
    private long erasures;

    private int runningErasures;

    /**
     * A crash-consistent state of the store.
     *
     * @param first the first journal position that is needed
     * @param position the last journal position
     * @param erasures the number of earlier erasures, which rewrite segments
     */
    record Pin(List<Snapshot> snapshots, long first, long position, long erasures) {}

    PinnedStore(Store store) {
        super(store);
        store.snapshots().forEach(each -> snapshots.put(each.number(), each));
    }

    /** Pins the current state. Returns null while records are being erased. */
    synchronized @Nullable Pin pin() {
        pinned = runningErasures == 0;
        newestPinned = snapshots.isEmpty() ? 0 : snapshots.lastKey();
        if (snapshotList.isEmpty()) {
            snapshotList = List.copyOf(snapshots.values());
        }
        return pinned ? new Pin(snapshotList, Math.max(store.first(), nextPinFirst), store.durable(), erasures) : null;
    }

    /** Returns whether a pin is still valid, so that everything read so far belongs to its state. */
    synchronized boolean holds(Pin pin) {
        return erasures == pin.erasures;
    }

    /** Notes that the site has the state of a pin. */
    synchronized void shipped(Pin pin) {
        shippedPinFirst = pin.first;
    }

    /** Releases the pin, and performs the deferred deletions. */
    synchronized void unpin() {
        pinned = false;
        if (store.failure() == null) {
            pendingDeletions.forEach(store::deleteSnapshot);
            pendingDeletions.clear();
        }
    }

    /**
     * Writes a snapshot. The journal does not refer to the snapshot before this method returns, so a pin never misses a
     * snapshot that it needs.
     */
    @Override
    public Snapshot writeSnapshot(long position, SnapshotWriter writer) {
        Snapshot written = store.writeSnapshot(position, writer);
        synchronized (this) {
            snapshots.put(written.number(), written);
            snapshotList = List.of();
        }
        return written;
    }

    @Override
    public synchronized List<Snapshot> snapshots() {
        return store.snapshots().stream()
                .filter(each -> !pendingDeletions.contains(each))
                .toList();
    }

    @Override
    public void readHead(Snapshot snapshot, RecordReader reader) {
        store.readHead(undeleted(snapshot), reader);
    }

    @Override
    public void readSnapshot(Snapshot snapshot, RecordReader reader) {
        store.readSnapshot(undeleted(snapshot), reader);
    }

    private synchronized Snapshot undeleted(Snapshot snapshot) {
        if (pendingDeletions.contains(snapshot)) {
            throw new StoreException(
                    "Cannot read snapshot " + snapshot.number() + " in " + store + ": it was deleted.", null);
        }
        return snapshot;
    }

    @Override
    public synchronized void deleteSnapshot(Snapshot snapshot) {
        snapshots.remove(snapshot.number());
        snapshotList = List.of();
        if (pinned && snapshot.number() <= newestPinned) {
            pendingDeletions.add(snapshot);
        } else {
            store.deleteSnapshot(snapshot);
        }
    }

    @Override
    public synchronized void prune(long before) {
        nextPinFirst = Math.max(nextPinFirst, Math.min(before, store.durable()));
        lastPruneRequest = before;
        store.prune(Math.min(before, shippedPinFirst));
    }

    /**
     * Performs deferred pruning. The shipping thread must not call this, because other threads may be reading the
     * journal.
     */
    synchronized void pruneRest() {
        prune(lastPruneRequest);
    }

    /** Erases records. Invalidates the current pin instead of waiting for its release, since the site may hang. */
    @Override
    public void erase(RecordEraser eraser) {
        synchronized (this) {
            erasures++;
            unpin();
            runningErasures++;
        }
        try {
            store.erase(eraser);
        } finally {
            synchronized (this) {
                runningErasures--;
            }
        }
    }
}
