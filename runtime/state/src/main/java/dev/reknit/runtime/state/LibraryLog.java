package dev.reknit.runtime.state;

import dev.reknit.runtime.state.codecs.Libraries;
import org.jspecify.annotations.Nullable;

/**
 * The barriers that only the code of a woven library calls. A {@code log} is null outside of scopes.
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
            StateReach.read(holder, value, log);
            copy(holder, value, log);
        }
    }

    /** Called before a write to a field that is not logged. Copies its object, unless the call has created that. */
    public static void assigning(@Nullable Object target, @Nullable UndoLog log) {
        if (log != null && target instanceof Marked marked && NewObjects.logs(marked, log)) {
            copy(target, target, log);
        }
    }

    /** Copies an untracked object. An array logs its elements instead. */
    private static void copy(Object holder, Object value, UndoLog log) {
        if (!value.getClass().isArray() && CopyRules.isCopied(value) && !isLeftOut(holder, value, log)) {
            log.scopes().innermost().copyOnRead(value, holder);
        }
    }

    /** A copy of the unwoven library would skip a transient resource, and would not see the stream of a new parser. */
    private static boolean isLeftOut(Object holder, Object value, UndoLog log) {
        boolean isRefused = CapturableTypes.isRefused(value.getClass());
        return (isRefused
                        && holder instanceof Marked marked
                        && log.newObjects.isBornSince(log.scopeEpoch(), marked.reknit$birth()))
                || ((isRefused || Libraries.isResource(value)) && Libraries.holdsInTransientField(holder, value));
    }
}
