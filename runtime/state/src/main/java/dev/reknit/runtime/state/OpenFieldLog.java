package dev.reknit.runtime.state;

import org.jspecify.annotations.Nullable;

/**
 * The barriers of fields that log nothing, such as public or inherited ones; called by woven code. They act on objects that bear a {@link Keeper}'s mark. A part
 * of a durable object may come to the code by a way that no other barrier sees, as from a transient index.
 *
 * @hidden Linkage for woven code; not part of the API.
 */
public final class OpenFieldLog {
    private OpenFieldLog() {}

    /** In a scope, one is about to be written: its object is copied. */
    public static void writing(@Nullable Object object, UndoLog log) {
        reading(object, object, log);
    }

    /** The same where the log is not at hand, as in constructors. */
    public static void writing(@Nullable Object object) {
        reading(object, object);
    }

    /** In a scope, one was read: its value is copied, unless that logs its changes. */
    public static void reading(@Nullable Object holder, @Nullable Object value, UndoLog log) {
        if (holder instanceof Marked marked && marked.reknit$mark() != 0) {
            UndoLog.reach(value, log);
        }
    }

    /** The same where the log is not at hand. */
    public static void reading(@Nullable Object holder, @Nullable Object value) {
        UndoLog log = UndoLog.current();
        if (log != null) {
            reading(holder, value, log);
        }
    }

    /** Outside of scopes, one was written. */
    public static void wrote(Object object) {
        if (object instanceof Marked marked && marked.reknit$mark() < 0) {
            Keeper.written(marked, true);
        }
    }

    /** Outside of scopes, one was read. */
    public static void handingOut(Object holder, @Nullable Object value) {
        if (holder instanceof Marked marked) {
            Keeper.handingOut(marked, value);
        }
    }
}
