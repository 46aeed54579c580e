package dev.reknit.runtime.durable.changes;

import dev.reknit.runtime.encoding.write.GraphWalk;
import dev.reknit.runtime.encoding.write.NumberSet;
import dev.reknit.runtime.encoding.write.ObjectTable;
import dev.reknit.runtime.state.ChangeTracker;
import dev.reknit.runtime.state.Marked;
import dev.reknit.runtime.state.UndoLog;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * The {@linkplain dev.reknit.runtime.durable parts} that a durable object still contained when it was closed. A later
 * write to one of them cannot be saved, and is reported as lost. An object that was removed from the state earlier
 * still notifies the same change tracker, although writing it is harmless. This class searches the state once to
 * distinguish the two. Immutable.
 */
public final class ClosedParts {
    private final ChangeTracker tracker;
    private final NumberSet numbers = new NumberSet();
    private boolean hasUnnumbered;
    private boolean isIncomplete;

    /**
     * Sets a flag in the mark of each part that the state still contains, before its change tracker stops tracking it.
     * A later write to a flagged part is reported as lost.
     */
    public static void mark(Object self, ChangeTracker tracker) {
        if (!new ClosedParts(self, tracker).isIncomplete) {
            tracker.endFinalState(); // From now on, writes to parts without the flag are ignored.
        }
    }

    /**
     * Retires a change tracker, and runs a task that reloads its state. Only then flags the parts that the new state
     * has not taken over, since a concurrent write to any other part is not lost.
     */
    public static void refill(Object self, ChangeTracker tracker, Runnable reload) {
        List<Marked> parts = new ArrayList<>();
        if (!new ClosedParts(self, tracker, parts::add).isIncomplete) {
            tracker.endFinalState();
        }
        try {
            tracker.retireAndRefill(reload);
        } finally {
            parts.forEach(tracker::noteInFinalState);
        }
    }

    /** Searches the state, and flags its parts. Needs no lock, since it uses a read-only table of its own. */
    ClosedParts(Object self, ChangeTracker tracker) {
        this(self, tracker, tracker::noteInFinalState);
    }

    private ClosedParts(Object self, ChangeTracker tracker, Consumer<Marked> found) {
        this.tracker = tracker;
        UndoLog paused = UndoLog.pause();
        try {
            GraphWalk walk = new GraphWalk(ObjectTable.lookingOn(), self);
            while (!walk.isDone()) {
                if (walk.next() instanceof Marked part && tracker.keeps(part)) {
                    add(tracker.number(part));
                    found.accept(part);
                }
                boolean _ = walk.read(); // Advances, and queues the objects that this one refers to.
            }
            isIncomplete = walk.isIncomplete();
        } catch (RuntimeException changedConcurrently) {
            isIncomplete = true;
        } finally {
            UndoLog.resume(paused);
        }
    }

    private void add(long number) {
        if (number == 0) {
            hasUnnumbered = true;
        } else {
            numbers.add(number);
        }
    }

    /** Returns false if an object is known to have left the state. */
    boolean mayHave(Marked part) {
        long number = tracker.number(part);
        return isIncomplete || (number == 0 ? hasUnnumbered : numbers.has(number));
    }
}
