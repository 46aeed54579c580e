package dev.reknit.runtime.state;

import dev.reknit.runtime.internal.Internal;

/**
 * Marks the collections that write their own changes into the {@link UndoLog} of the changing thread, regardless of
 * whether the caller is woven code, the JDK, or a library.
 *
 * @hidden Internal; not part of the API.
 */
public interface TrackedCollection {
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
