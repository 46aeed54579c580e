package dev.reknit.runtime.durable.changes;

import dev.reknit.runtime.encoding.write.ObjectTable;
import dev.reknit.runtime.state.ChangeTracker;
import dev.reknit.runtime.state.UndoLog;
import java.lang.ref.SoftReference;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a {@linkplain dev.reknit.runtime.durable part} has moved to another durable object, such as an order
 * from a cart to an archive, or is now contained in both.
 *
 * <p>When the archive commits the order, it becomes the order's owner. The cart becomes a {@linkplain ChangeTracker
 * sharer}, which is still notified of writes to the order, because only a search of its state can distinguish a moved
 * part from a shared one. The search is deferred until the part changes, and is made under the sharer's own lock, by
 * its next commit or checkpoint. A part that the search reaches is shared, and both objects save it. Any other part is
 * released, and costs nothing from then on. A large state from which parts keep moving gets {@link Referrers}, in place of
 * the searches.
 */
final class SharedParts {
    /** A state with fewer parts is searched as quickly as an index is kept. */
    private static final int MIN_INDEXED = 1_000;

    private final UnsavedState state;
    private final ObjectTable table;
    private final PendingChanges pending;

    /** Whether a search has been made since the last index. A single move is not worth one. */
    private boolean hasSearched;

    SharedParts(UnsavedState state) {
        this.state = state;
        this.table = state.table();
        this.pending = state.pending();
    }

    /** See {@link CommitView#remaining}. */
    List<Object> remaining(Object self, List<Object> parts) {
        Set<Object> gone = unreachable(self, parts);
        return gone == null
                ? UndoLog.readPaused(() -> state.having(parts))
                : parts.stream().filter(each -> !gone.contains(each)).toList();
    }

    /** As {@link Referrers#unreachable}; also null if the state has no index. */
    private @Nullable Set<Object> unreachable(Object self, List<Object> parts) {
        if (table.last() < MIN_INDEXED || !state.reportsAllChanges()) {
            return null;
        }
        ChangedParts running = ChangedParts.nothing();
        if (UndoLog.current() instanceof UndoLog log) {
            log.changedSince(0, running);
        }
        pending.drainOutsideWrites();
        running.add(pending.changed());
        running.add(pending.outsideWrites().shared());
        Referrers known = pending.referrers();
        boolean isKept = known != null && known.isUsable();
        if (!running.isKnown() || (!isKept && !hasSearched)) {
            hasSearched = true;
            return null;
        }
        List<@Nullable Set<Object>> result = new ArrayList<>(1);
        boolean _ = state.watchList()
                .suspend(() -> UndoLog.readPaused(() -> {
                    Referrers index = isKept ? Objects.requireNonNull(known) : new Referrers(self, table);
                    pending.referrers = new SoftReference<>(index);
                    hasSearched = false;
                    index.changed.add(running);
                    index.changed.add(parts); // Their writes went to this queue.
                    result.add(index.isUsable() ? index.unreachable(parts) : null);
                    index.changed.add(running); // A rollback may restore the old references.
                    return true;
                }));
        return result.getFirst();
    }

    /**
     * Adds the queued parts that the state still has to the changes, and releases the others. The caller holds the
     * lock.
     *
     * @return whether the search has found parts unreachable, which a rollback may restore
     */
    boolean resolve(Object self) {
        Set<Object> parts = pending.outsideWrites().takeShared();
        try {
            if (!pending.baseline().isSaved() || !pending.changed().isKnown()) {
                // The whole state is saved next, so no search is needed.
                parts.forEach(pending::foundShared);
                return false;
            }
            return search(
                    self, parts, pending::foundShared, state.object().lock().isHeldByTransaction());
        } catch (Throwable failure) {
            pending.replaced(); // The queue was taken, so only saving the whole state is safe.
            throw failure;
        }
    }

    /** Releases the parts of a committed move. Returns false if that has to wait for the next commit. */
    boolean releaseMoved(Object self, List<Object> moved) {
        if (!pending.baseline().isSaved() || !pending.changed().isKnown()) {
            return false;
        }
        Set<Object> parts = Collections.newSetFromMap(new IdentityHashMap<>());
        parts.addAll(moved);
        boolean _ = UndoLog.readPaused(() -> search(self, parts, _ -> {}, /* mayBeInTransit= */ false));
        return true;
    }

    /** Passes on the parts that the state still has, and releases the others. Returns whether there are others.
     *
     * @param mayBeInTransit whether a committing transaction may be moving them. Until their new owner has claimed them,
     *     readers have to wait for this one, which therefore releases them only at their next change
     */
    private boolean search(Object self, Set<Object> parts, Consumer<Object> reached, boolean mayBeInTransit) {
        List<Object> all = new ArrayList<>(parts);
        List<Object> goneBefore =
                all.stream().filter(each -> !table.isSaved(each)).toList();
        goneBefore.forEach(parts::remove);
        // An untracked part may change unreported while it is away, so only a search, which forgets all that has left,
        // will do.
        Set<Object> gone = table.compares() ? Set.of() : Objects.requireNonNullElse(unreachable(self, all), Set.of());
        if (table.compares()) {
            pending.referrers = null; // It would miss the changes of these parts.
        }
        gone.forEach(each -> table.forget(table.number(each))); // They are written again if they return.
        gone.forEach(parts::remove);
        // Removes the reachable parts from the set. Unreachable parts count as unsaved afterwards.
        table.search(self, parts, reached);
        (mayBeInTransit ? goneBefore : all)
                .stream().filter(each -> !table.isSaved(each)).forEach(this::release);
        return !parts.isEmpty() || !gone.isEmpty();
    }

    private void release(Object part) {
        table.changeTracker().release(part);
        if (pending.referrers() instanceof Referrers index) {
            index.forget(part);
        }
    }
}
