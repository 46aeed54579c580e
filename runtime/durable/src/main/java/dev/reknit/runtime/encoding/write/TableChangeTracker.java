package dev.reknit.runtime.encoding.write;

import com.github.benmanes.caffeine.cache.Caffeine;
import dev.reknit.runtime.state.ChangeTracker;
import dev.reknit.runtime.state.Marked;
import dev.reknit.runtime.state.collections.KeyCount;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The change tracker of an {@link ObjectTable}. Write barriers notify it of the writes that no undo log records, and it
 * forwards them to the table's listener. Any thread may notify it.
 *
 * <p>It also decides which graphs track an object that is in several: {@link #shareUnmarkedWithin} and {@link
 * #takeOverReachable} walk the objects for that, and need the graph's lock.
 */
final class TableChangeTracker extends ChangeTracker {
    final ObjectTable.Listener listener;

    /**
     * The concurrent maps whose key set was handed out. Writes through it bypass the barriers, so {@link KeyCount}
     * detects them by the map's size. Held weakly and compared by identity; null until the first map is added.
     */
    private volatile @Nullable Map<Object, Boolean> withExposedKeySet;

    TableChangeTracker(ObjectTable.Listener listener) {
        this.listener = listener;
    }

    /** Called on the first write to a watched object. */
    @Override
    protected void notified(Marked object) {
        listener.written(object);
    }

    /** Called when one key changes. Returns false if the whole collection must count as written instead. */
    @Override
    protected boolean notified(Marked collection, @Nullable Object key) {
        // Report an individual key only if it can be matched by its bytes. For any other key, the stored key object
        // is needed, and after a removal only an undo log still has that object.
        return Keys.isFoundByBytes(collection, key) && listener.written(collection, key);
    }

    /** Called when code outside of scopes obtains an untracked part; null stands for any part of the holder. */
    @Override
    protected boolean handedOut(Marked holder, @Nullable Object part) {
        if (part == null && KeyCount.isKept(holder)) { // A concurrent map has handed out its key set.
            addExposedKeySet(holder);
        }
        listener.handedOut(part == null ? holder : part);
        return true; // Report the next one too.
    }

    private synchronized void addExposedKeySet(Object map) {
        if (withExposedKeySet == null) {
            withExposedKeySet = Caffeine.newBuilder()
                    .weakKeys()
                    .executor(Runnable::run)
                    .<Object, Boolean>build()
                    .asMap();
        }
        withExposedKeySet.put(map, true);
    }

    boolean hasExposedKeySets() {
        return withExposedKeySet != null;
    }

    /** Passes the maps whose {@link KeyCount} shows a change to a consumer. */
    void compareKeyCounts(Consumer<Object> changed) {
        Map<Object, Boolean> maps = withExposedKeySet;
        if (maps != null) {
            maps.keySet().stream().filter(KeyCount::takeChanged).forEach(changed);
        }
    }

    /**
     * Shares the unmarked objects that a shared holder leads to, such as arrays and dates, with the holder's change
     * trackers. Unlike the notifications, this requires the graph's lock, since it uses the table's scratch encoder.
     */
    void shareUnmarkedWithin(Object holder, ObjectTable table) {
        Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>(4));
        Deque<Object> toVisit = new ArrayDeque<>(List.of(holder));
        while (!toVisit.isEmpty()) {
            table.forEachCompared(toVisit.remove(), each -> {
                if (each instanceof Marked || !seen.add(each)) {
                    return;
                }
                // The walk ends at an object that is registered already, or its cost would be quadratic.
                boolean isNewlyShared = shareUnmarked(each, holder);
                if (isNewlyShared) {
                    toVisit.add(each);
                }
            });
        }
    }

    /** Walks until it has found all parts, and takes over those that it finds; see {@link ObjectTable#search}. */
    void takeOverReachable(GraphWalk walk, Set<Object> parts, Consumer<Object> reached) {
        while (!walk.isDone() && !parts.isEmpty()) {
            Object next = walk.next();
            if (parts.remove(next)) {
                if (next instanceof Marked marked && number(marked) != 0) {
                    boolean _ = takeOver(marked, number(marked)); // If it fails, this change tracker remains a sharer.
                }
                reached.accept(next);
            }
            boolean _ = walk.read(); // Advances the walk.
        }
    }

    @Override
    protected void sharedWritten(Object part) {
        listener.sharedWritten(part);
    }

    @Override
    public boolean allowsTakeover() {
        return listener.allowsTakeover();
    }

    @Override
    protected boolean isClosed() {
        return listener.isClosed();
    }

    @Override
    protected void notifiedOfOrder(Marked table) {
        listener.reordered(table);
    }

    @Override
    protected void rolledBack() {
        listener.rolledBackByAnother();
    }

    @Override
    protected void rollbackFailed() {
        listener.rollbackFailed();
    }

    @Override
    public String toString() {
        return listener.toString();
    }
}
