package dev.reknit.runtime.state;

import dev.reknit.runtime.state.threads.CallUses;
import dev.reknit.runtime.state.threads.LastWrites;
import dev.reknit.runtime.state.threads.Separation;
import dev.reknit.runtime.state.threads.WriteEvidence;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The <i>use barriers</i>, by which woven code reports the objects that it lets other code write, and the locks that it
 * takes. They separate the writes of a call from those of other threads; see {@code CallUses} and {@code LockSections}.
 * Each takes the thread's log, and does nothing if that is null. In source form:
 *
 * <pre>{@code
 * int token = UseLog.calling(client, log);
 * UseLog.passing(counter, log);
 * client.send(counter);
 * UseLog.returned(token, log);
 * }</pre>
 *
 * @hidden Linkage for woven code; not part of the API.
 */
public final class UseLog {
    private UseLog() {}

    /**
     * Called before a method that may lack barriers. Returns the token for {@link #returned}.
     *
     * @param callee the receiver, or the class of a static method or constructor
     */
    public static int calling(@Nullable Object callee, @Nullable UndoLog log) {
        if (log == null) {
            return 0;
        }
        log.caches.exposing(callee);
        return WriteEvidence.of(log).uses.calling(callee);
    }

    /**
     * Called before a method that may write to its receiver, but passes it to no other code. Returns the token for
     * {@link #returned}.
     *
     * @param target null if the method may write only to its arguments
     * @param key the method's first argument, if that is an object or the operand of an atomic; otherwise null
     * @param member the name of the method, or "=" and the name of a field that is assigned
     */
    public static int writing(@Nullable Object target, @Nullable Object key, String member, @Nullable UndoLog log) {
        if (log == null) {
            return 0;
        }
        CallUses uses = WriteEvidence.of(log).uses;
        int token = uses.token();
        Runnable ofCache = log.caches.using(target, key, member);
        if (ofCache != null) {
            uses.afterMethod(ofCache);
        }
        int _ = uses.writing(ofCache == null ? target : null, key, member);
        return token;
    }

    /** Called for an argument of the method that {@link #calling} or {@link #writing} has just announced. */
    public static void passing(@Nullable Object argument, @Nullable UndoLog log) {
        if (log != null && argument != null) {
            log.caches.exposing(argument);
            WriteEvidence.of(log).uses.passing(argument);
        }
    }

    /** Called when the announced method has returned. */
    public static void returned(int token, @Nullable UndoLog log) {
        if (log != null) {
            WriteEvidence.of(log).uses.returned(token);
        }
    }

    /** Called before a woven method returns an object, since its caller may lack barriers. */
    public static void returning(@Nullable Object result, @Nullable UndoLog log) {
        if (log != null && result != null) {
            log.caches.exposing(result);
            WriteEvidence.of(log).uses.returning(result);
        }
    }

    /** Called when a checkpointed method has caught an exception, which has ended the methods that it had announced. */
    public static void caught(@Nullable UndoLog log) {
        if (log != null) {
            WriteEvidence.of(log).caught();
        }
    }

    /** Called before the JDK receives a function or an object through which it may write at any later time. */
    public static void lending(@Nullable Object object, @Nullable UndoLog log) {
        if (log != null && object != null) {
            log.caches.exposing(object);
            WriteEvidence.of(log).uses.lending(object);
        }
    }

    /** Wraps the supplier of the collection that a collector fills, since it may return an existing collection. */
    public static <T> @Nullable Supplier<T> supplying(@Nullable Supplier<T> code, @Nullable UndoLog log) {
        if (code == null || log == null) {
            return code;
        }
        return () -> {
            T target = code.get();
            if (!(target instanceof TrackedCollection)) {
                lending(target, UndoLog.current());
            }
            return target;
        };
    }

    /** Called before code takes a monitor or a lock. {@code owner} is its receiver, or the lock if it is static. */
    public static void locking(@Nullable Object lock, Object owner, @Nullable UndoLog log) {
        if (log != null && lock != null) {
            WriteEvidence.of(log).sections.locking(lock, owner);
        }
    }

    /** Called before code releases a monitor or a lock. */
    public static void unlocking(@Nullable Object lock, @Nullable UndoLog log) {
        if (log != null && lock != null) {
            WriteEvidence.of(log).sections.unlocking(lock);
        }
    }

    /** Called before a handler that has released a monitor throws its exception again. */
    public static void unlocked(@Nullable UndoLog log) {
        if (log != null) {
            WriteEvidence.of(log).sections.unlockReleased();
        }
    }

    /** Called by a method that is too large for these barriers. Every object that the call reads counts as written. */
    public static void unreported(@Nullable UndoLog log) {
        if (log != null) {
            log.caches.stopDeferring();
            WriteEvidence.of(log).uses.goBlind();
        }
    }

    // ---- for tracked collections

    /** Called after a collection has changed. Returns its new {@linkplain LastWrites turn}. */
    public static long changed(Object collection, long turn, @Nullable UndoLog log) {
        return log == null
                ? LastWrites.turnAfterUnloggedWrite(turn)
                : WriteEvidence.of(log).lastWrites.changed(collection, turn, log);
    }

    /** Reports that an entry's change stays, because another thread has built on it. */
    public static void reportConflict(Object changed, UndoLog log) {
        if (Separation.IS_ON) {
            log.rollback().conflict(changed, null);
        }
    }

    /** Like {@link #reportConflict}, and keeps the collection's older entries too. Returns false if they must be undone anyway. */
    public static boolean keepsOverwritten(Object collection, UndoLog log) {
        reportConflict(collection, log);
        return Separation.IS_ON && log.rollback().spared.add(collection);
    }

    /** Notes that a collection hands out a view of the JDK, whose writes it cannot log. */
    public static void viewRequested(UndoLog log) {
        WriteEvidence.of(log).uses.viewRequested();
    }

    /** Returns whether the failed call may have written through such a view. */
    public static boolean mayHaveWrittenView(UndoLog log) {
        return WriteEvidence.of(log).uses.mayHaveWrittenView();
    }
}
