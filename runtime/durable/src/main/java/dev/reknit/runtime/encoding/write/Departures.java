package dev.reknit.runtime.encoding.write;

import dev.reknit.runtime.state.ChangeTracker;
import dev.reknit.runtime.state.Marked;
import dev.reknit.runtime.state.PartOwners;
import dev.reknit.runtime.state.StateParts;
import org.jspecify.annotations.Nullable;

/**
 * Notices that a part has returned to a graph from another one. Such a part still has its number, so it does not join
 * the graph again, and neither do the unwoven parts behind it. Thread-safe.
 *
 * @hidden Internal; not part of the API.
 */
public final class Departures {
    private final ChangeTracker tracker;

    /** The graph's state; null until another state has acquired one of its unwoven parts. */
    private volatile @Nullable StateParts state;

    private volatile boolean hasAnyReturned;

    Departures(ChangeTracker tracker) {
        this.tracker = tracker;
    }

    /** Begins to look for unwoven parts that return. A woven one shows its return by its mark. */
    public void watch(StateParts own) {
        state = own;
    }

    /** Returns whether the graph has referred to a part after another graph had acquired it. */
    public boolean hasAnyReturned() {
        return hasAnyReturned;
    }

    /** Called when an encoding refers to a part that has a number already. */
    void referred(Object part) {
        StateParts own = state;
        if (part instanceof Marked marked) {
            if (ChangeTracker.isShared(marked) && (own != null || !tracker.keeps(marked))) {
                hasAnyReturned = true;
            }
        } else if (own != null && !hasAnyReturned) {
            StateParts newest = PartOwners.newest(part);
            hasAnyReturned = newest != null && newest != own;
        }
    }
}
