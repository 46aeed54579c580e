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
    /** Returns the log for a change of a collection, or null outside of scopes. Throws if its owner forbids the change. */
    @Internal
    static @Nullable UndoLog beginWrite(Marked collection) {
        checkWrite(collection);
        return UndoLog.current();
    }

    /** Throws if the owner of a collection forbids this thread to change it. */
    @Internal
    static void checkWrite(Marked collection) {
        if (ScopeSlot.hasWriteGuards) {
            WriteGuard.check(collection);
        }
    }

    /** Returns the class of an object for messages. A tracked collection has the JDK class that it replaces. */
    @Internal
    static Class<?> typeOf(Object object) {
        return object instanceof TrackedCollection ? object.getClass().getSuperclass() : object.getClass();
    }
}
