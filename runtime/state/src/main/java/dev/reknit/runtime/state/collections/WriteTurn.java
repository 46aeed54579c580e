package dev.reknit.runtime.state.collections;

import dev.reknit.runtime.state.UndoLog;
import dev.reknit.runtime.state.UseLog;
import org.jspecify.annotations.Nullable;

/** The base class that holds a collection's <i>turn</i>, which shows a rollback whether another thread has written. */
class WriteTurn {
    long turn;

    /** Called after each change. {@code log} is null outside of calls. */
    final void noteWriter(Object collection, @Nullable UndoLog log) {
        if (log != null || (int) turn != 0) {
            long next = UseLog.changed(collection, turn, log);
            if (next != turn) { // The threads of a concurrent map must not contend for this field.
                turn = next;
            }
        }
    }
}
