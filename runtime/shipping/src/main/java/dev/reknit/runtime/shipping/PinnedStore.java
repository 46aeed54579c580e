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
 * A store whose files can be pinned at one moment while calls continue: deletions are deferred until the pin is
 * released. The journal is pruned only as far as the last shipped state allows. Records that a takeover leaves
 * unshipped therefore remain, together with the declarations needed to read them.
 */
final class PinnedStore extends ForwardingStore {
    private final SortedMap<Long, Snapshot> snapshots = new TreeMap<>();
    private final Set<Snapshot> pendingDeletions = new LinkedHashSet<>();

    /** A cached list of the snapshots, so that pins are cheap to create and compare; empty after a change. */
    private List<Snapshot> listed = List.of();

    private boolean pinned;
    private long newestPinned;

    /**
     * The position of the latest pruning request. Of the related fields, {@link #needed} is the highest position ever
     * requested, and {@link #prunable} is the highest requested position that is part of a shipped state.
     */
    private long wanted;

    private long needed;
    private long prunable;
    private long erasures;
    private int erasing;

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
        pinned = erasing == 0;
        newestPinned = snapshots.isEmpty() ? 0 : snapshots.lastKey();
        listed = listed.isEmpty() ? List.copyOf(snapshots.values()) : listed;
        return pinned ? new Pin(listed, Math.max(store.first(), needed), store.durable(), erasures) : null;
    }

    /** Returns whether a pin is still valid, so that everything read so far belongs to its state. */
    synchronized boolean holds(Pin pin) {
        return erasures == pin.erasures;
    }

    /** Notes that the site has the state of a pin. */
    synchronized void shipped(Pin pin) {
        prunable = pin.first;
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
            listed = List.of();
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
        listed = List.of();
        if (pinned && snapshot.number() <= newestPinned) {
            pendingDeletions.add(snapshot);
        } else {
            store.deleteSnapshot(snapshot);
        }
    }

    @Override
    public synchronized void prune(long before) {
        needed = Math.max(needed, Math.min(before, store.durable()));
        wanted = before;
        store.prune(Math.min(before, prunable));
    }

    /**
     * Performs deferred pruning. The shipping thread must not call this, because other threads may be reading the
     * journal.
     */
    synchronized void pruneRest() {
        prune(wanted);
    }

    /** Erases records. Invalidates the current pin instead of waiting for its release, since the site may hang. */
    @Override
    public void erase(RecordEraser eraser) {
        synchronized (this) {
            erasures++;
            unpin();
            erasing++;
        }
        try {
            store.erase(eraser);
        } finally {
            synchronized (this) {
                erasing--;
            }
        }
    }
}
