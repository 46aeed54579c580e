package dev.reknit.runtime.state;

import org.jspecify.annotations.Nullable;

/**
 * The hooks that woven code calls when it accesses a field that its class does not log, such as a public or inherited
 * field. Within a checkpointed call, they copy the object for a rollback. Outside, they notify the
 * {@link ChangeTracker} that the object's {@linkplain dev.reknit.runtime.state mark} names. They are needed because
 * code can reach a part of a durable object along a path on which nothing copies it, such as a transient index.
 *
 * @hidden Linkage for woven code; not part of the API.
 */
public final class OpenFieldLog {
    private OpenFieldLog() {}

    /** Copies an object before one of its unlogged fields is written within a scope. */
    public static void writing(@Nullable Object object, UndoLog log) {
        if (object == null || (object instanceof Marked marked && !NewObjects.logs(marked, log))) {
            return;
        }
        if (log.transaction() != null) {
            ReadLog.writing(object, log);
            if (!(object instanceof Marked)) { // Its owner may have been locked after the caller obtained it.
                TouchLog.writing(object, log);
            }
        }
        log.touches().touchNewEntity(object);
        reading(object, object, log); // Copies the object itself, if it has a mark.
        log.touches().touchUnlocked(object, /* unwraps= */ false); // An unwoven part has no mark.
    }

    /** Like {@link #writing(Object, UndoLog)}, for callers that do not have the log, such as constructors. */
    public static void writing(@Nullable Object object) {
        UndoLog log = UndoLog.current();
        if (log != null) {
            writing(object, log);
        }
    }

    /** Copies an untracked value that was read from an unlogged field within a scope. */
    public static void reading(@Nullable Object holder, @Nullable Object value, UndoLog log) {
        if (holder instanceof Marked marked && marked.reknit$mark() != 0) {
            UndoLog.copyRead(holder, value, log);
        }
    }

    /** Like {@link #reading(Object, Object, UndoLog)}, for callers that do not have the log. */
    public static void reading(@Nullable Object holder, @Nullable Object value) {
        UndoLog log = UndoLog.current();
        if (log != null) {
            reading(holder, value, log);
        }
    }

    /** Reports that an unlogged field was written outside a scope. */
    public static void wrote(Object object) {
        if (object instanceof Marked marked && marked.reknit$mark() < 0) {
            // A negative mark is watched. "Known" suppresses the notification if a scope is open after all.
            ChangeTracker.written(marked, /* known= */ true);
        }
    }

    /** Reports that an unlogged field was read outside a scope. */
    public static void handingOut(Object holder, @Nullable Object value) {
        if (holder instanceof Marked marked) {
            ChangeTracker.handingOut(marked, value);
        }
    }
}
