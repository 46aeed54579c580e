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
 * A store whose files can be held as they are at one moment, while calls go on: deletions are put off until the pin is
 * gone. Its log is pruned only as far as was asked for at the last moment that the site has: so all that a take-over
 * leaves stranded stays, with the declarations that make it readable.
 */
final class PinnedStore extends ForwardingStore {
    private final SortedMap<Long, Snapshot> snapshots = new TreeMap<>();
    private final Set<Snapshot> doomed = new LinkedHashSet<>();

    /** The same list as long as they do not change, so that pins are cheap to make and compare; empty after a change. */
    private List<Snapshot> listed = List.of();

    private boolean pinned;
    private long newestPinned;

    /** From where on the log is needed, by the last word, by the furthest, and by the furthest that was shipped. */
    private long wanted;

    private long needed;
    private long prunable;
    private long erasures;
    private int erasing;

    /**
     * What a crash at one moment could have left.
     *
     * @param first from where on the log is needed
     * @param position where it ends
     * @param erasures how often segments were written anew before
     */
    record Pin(List<Snapshot> snapshots, long first, long position, long erasures) {}

    PinnedStore(Store store) {
        super(store);
        store.snapshots().forEach(each -> snapshots.put(each.number(), each));
    }

    /** Null while records are being erased. */
    synchronized @Nullable Pin pin() {
        pinned = erasing == 0;
        newestPinned = snapshots.isEmpty() ? 0 : snapshots.lastKey();
        listed = listed.isEmpty() ? List.copyOf(snapshots.values()) : listed;
        return pinned ? new Pin(listed, Math.max(store.first(), needed), store.durable(), erasures) : null;
    }

    /** Whether all that was read so far is of that moment. */
    synchronized boolean holds(Pin pin) {
        return erasures == pin.erasures;
    }

    /** The site has that moment. */
    synchronized void shipped(Pin pin) {
        prunable = pin.first;
    }

    /** Does what was put off. */
    synchronized void unpin() {
        pinned = false;
        if (store.failure() == null) {
            doomed.forEach(store::deleteSnapshot);
            doomed.clear();
        }
    }

    /** Nothing in the log tells of a snapshot before this has returned. */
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
        return store.snapshots().stream().filter(each -> !doomed.contains(each)).toList();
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
        if (doomed.contains(snapshot)) {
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
            doomed.add(snapshot);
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

    /** Prunes what could not be when it was asked for. Not for the thread that ships: others may be reading the log. */
    synchronized void pruneRest() {
        prune(wanted);
    }

    /** Does not wait for a site that hangs: it breaks the pin. */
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
