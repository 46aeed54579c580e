package dev.reknit.runtime.state;

import dev.reknit.runtime.internal.Internal;
import org.jspecify.annotations.Nullable;

/**
 * Marks the collections that write their own changes into the {@link UndoLog} of the changing thread, regardless of
 * whether the caller is woven code, the JDK, or a library.
 *
 * @hidden Internal; not part of the API.
 */
public interface TrackedCollection {
    /** Returns the log for a change, or null outside a scope. Throws if the collection's owner forbids the change. */
    @Internal
    static @Nullable UndoLog beforeWrite(Object collection) {
        ScopeSlot.checkWrite(collection);
        return UndoLog.current();
    }
}
