package dev.reknit.runtime.state;

import org.jspecify.annotations.Nullable;

/**
 * The barriers that the code of a woven library calls instead of those of {@link UndoLog} and {@link ArrayLog}. They
 * log the same changes, and also tell {@link LibraryParts} that a library has made them. A {@code log} is null outside
 * of scopes.
 *
 * @hidden Linkage for woven code; not part of the API.
 */
public final class LibraryLog {
    static {
        CopyRules.hasWovenLibraries = true;
    }

    private LibraryLog() {}

    /**
     * Like {@link NewObjects#now}. Each constructor calls it, so this class is initialized before any object is used.
     */
    public static long now() {
        return NewObjects.now();
    }

    /** Marks a collection that a library has created or cloned. */
    public static void created(@Nullable Object collection) {
        if (collection instanceof TrackedCollection && collection instanceof Marked marked) {
            marked.reknit$mark(ChangeTracker.OF_LIBRARY);
        }
    }

    /** Called after a read of a field or an array element. Copies the value if it is untracked. */
    public static void read(Object holder, @Nullable Object value, @Nullable UndoLog log) {
        if (log != null && value != null && !(value instanceof String)) {
            log.scopes().libraryParts().readByLibrary(holder, value);
        }
    }

    /** Called before a write to a field that is not logged. Copies its object, unless the call has created that. */
    public static void assigning(@Nullable Object target, @Nullable UndoLog log) {
        if (log != null && target instanceof Marked marked && NewObjects.logs(marked, log)) {
            log.scopes().libraryParts().readByLibrary(target, target);
        }
    }

    /** As {@link ArrayLog#write(Object, int, UndoLog)}. */
    public static void write(@Nullable Object array, int index, @Nullable UndoLog log) {
        if (log != null) {
            log.scopes().libraryParts().writing(array);
            ArrayLog.write(array, index, log);
        }
    }

    /** As {@link ArrayLog#all(Object, UndoLog)}. */
    public static void all(@Nullable Object array, @Nullable UndoLog log) {
        if (log != null) {
            log.scopes().libraryParts().writing(array);
            ArrayLog.all(array, log);
        }
    }

    /** As {@link ArrayLog#reading}. */
    public static void reading(@Nullable Object array, @Nullable UndoLog log) {
        if (log != null) {
            log.scopes().libraryParts().writing(array);
            ArrayLog.reading(array, log);
        }
    }

    /** As {@link ArrayLog#arraycopy(Object, int, Object, int, int, UndoLog)}. */
    public static void arraycopy(Object from, int at, Object to, int toAt, int count, @Nullable UndoLog log) {
        if (log != null) {
            log.scopes().libraryParts().writing(to);
            ArrayLog.arraycopy(from, at, to, toAt, count, log);
        } else {
            System.arraycopy(from, at, to, toAt, count);
        }
    }
}
