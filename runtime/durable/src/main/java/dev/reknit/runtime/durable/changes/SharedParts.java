package dev.reknit.runtime.durable.changes;

import dev.reknit.runtime.encoding.write.ObjectTable;
import dev.reknit.runtime.state.ChangeTracker;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Decides whether a {@linkplain dev.reknit.runtime.durable part} has moved to another durable object, such as an order
 * from a cart to an archive, or is now contained in both.
 *
 * <p>When the archive commits the order, it becomes the order's owner. The cart becomes a {@linkplain ChangeTracker
 * sharer}, which is still notified of writes to the order, because only a search of its state can distinguish a moved
 * part from a shared one. The search is deferred until the part changes, and is made under the sharer's own lock, by
 * its next commit or checkpoint. A part that the search reaches is shared, and both objects save it. Any other part is
 * released, and costs nothing from then on.
 */
final class SharedParts {
    private SharedParts() {}

    /**
     * Adds the queued parts that the state still has to the changes, and releases the others. The caller holds the
     * lock.
     *
     * @return whether the search has found parts unreachable, which a rollback may restore
     */
    static boolean resolve(Object self, ObjectTable table, PendingChanges pending) {
        Set<Object> parts = pending.outsideWrites().takeShared();
        try {
            if (!pending.baseline().isSaved() || !pending.changed().isKnown()) {
                // The whole state is saved next, so no search is needed.
                parts.forEach(pending::foundShared);
                return false;
            }
            List<Object> all = new ArrayList<>(parts);
            all.stream().filter(each -> !table.isSaved(each)).forEach(parts::remove);
            // Removes the reachable parts from the set. Unreachable parts count as unsaved afterwards.
            table.search(self, parts, pending::foundShared);
            all.stream().filter(each -> !table.isSaved(each)).forEach(table.changeTracker()::release);
            return !parts.isEmpty();
        } catch (Throwable failure) {
            pending.replaced(); // The queue was taken, so only saving the whole state is safe.
            throw failure;
        }
    }
}
