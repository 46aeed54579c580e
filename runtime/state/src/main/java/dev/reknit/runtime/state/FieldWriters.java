package dev.reknit.runtime.state;

import dev.reknit.runtime.state.threads.Separation;
import dev.reknit.runtime.state.threads.WriteEvidence;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Decides which logged fields of an object a rollback restores. An entry has all fields of one class, but another
 * thread may have written some of them since. Woven code keeps the evidence in the object, with one bit per field:
 *
 * <ul>
 *   <li>{@code own} has the fields that the running outermost call has written.
 *   <li>{@code plain} has the fields that code outside of calls has written since the newest entry.
 *   <li>{@code writer} identifies the thread of that code, or says that there were several. It is never reset.
 *   <li>The {@linkplain UndoLog stamp} shows whether a call of another thread has written the object since. If that
 *       call was rolled back, the stamp is the negated earlier one, which does not count as saved.
 * </ul>
 *
 * <p>Without evidence of a second thread, all fields are restored, which includes the call's writes by reflection.
 *
 * @hidden Linkage for woven code; not part of the API.
 */
public final class FieldWriters {
    private static final int SEVERAL_THREADS = -1;
    private static final int ALL = -1;

    private final UndoLog log;

    /** The {@code plain} bits that newer entries have reset; null unless another thread has intervened. */
    private @Nullable Map<Tracked, Earlier> earlier;

    // ---- the entry that is being undone

    private long loggedStamp;
    private int own;
    private int foreign;
    private boolean isInspecting;
    private boolean restoresStamp;

    /** The fields that another thread has written before a position of the log. */
    private record Earlier(int fields, int position) {}

    public FieldWriters(UndoLog log) {
        this.log = log;
    }

    // ---- barriers

    /** Called before code that logs nothing writes a field. Throws if the object's owner forbids the write. */
    public static void assigning(@Nullable Object object) {
        if (ScopeSlot.checkWrite(object)) {
            // The method may have begun before its transaction's first call.
            TouchLog.writing(object, UndoLog.current());
        }
    }

    /** Returns whether a write that finds no log is outside of calls, and not made while a call's log is paused. */
    public static boolean isPlainWrite() {
        return ScopeSlot.flag() == 0 || UndoLog.isInNoCall();
    }

    /** Returns the {@code writer} of an object after this thread has written it outside of calls. */
    public static int writer(int before) {
        return isOtherThread(before) ? SEVERAL_THREADS : thisThread();
    }

    /** Called before an object's fields are logged. Returns its new {@code own} bits. */
    public static int saving(Tracked object, long stamp, int own, int plain, int writer, UndoLog log) {
        if (!log.isOfOutermostCall(stamp)) {
            if (log.transaction() != null) {
                ReadLog.writing(object, log);
            }
            if (ScopeSlot.hasWriteGuards) {
                WriteGuard.beforeUse(object);
            }
            return 0;
        }
        if (plain != 0 && isOtherThread(writer)) {
            WriteEvidence.of(log).fieldWriters.remember(object, plain);
        }
        return own;
    }

    private void remember(Tracked object, int plain) {
        if (earlier == null) {
            earlier = new IdentityHashMap<>();
        }
        Earlier before = earlier.get(object);
        earlier.put(object, new Earlier(before == null ? plain : plain | before.fields, log.endPosition()));
    }

    private static boolean isOtherThread(int writer) {
        return writer != 0 && writer != thisThread();
    }

    public static int thisThread() {
        return (int) Thread.currentThread().threadId() & Integer.MAX_VALUE;
    }

    // ---- rollback

    /**
     * Undoes the entry at which the log is positioned.
     *
     * @param inspects whether to change nothing, which only a class with {@linkplain UseLog use barriers} can do
     * @return the object if it is older than this call, and both threads have written one of its fields; otherwise null
     */
    public @Nullable Tracked undo(boolean inspects) {
        restoresStamp = !inspects;
        return read(inspects);
    }

    /** Restores only the stamp from the entry at which the log is positioned. */
    public void restoreStamp() {
        restoresStamp = true;
        read(/* inspects= */ true);
    }

    private @Nullable Tracked read(boolean inspects) {
        int position = EntryStack.firstReference(log.lastTakenNumber());
        loggedStamp = log.takeNumber();
        int level = (int) log.takeNumber();
        Tracked object = (Tracked) Objects.requireNonNull(log.takeReference());
        Earlier reset = earlier == null ? null : earlier.get(object);
        foreign = reset != null && position < reset.position ? reset.fields : 0;
        own = 0;
        isInspecting = inspects;
        FieldsUndo.undo(object, level, loggedStamp, log);
        return (own & foreign) == 0 || log.newObjects.isTemporary(object, loggedStamp) ? null : object;
    }

    /** Begins to undo the entry of an object, and returns the object's new stamp. */
    public static long undoing(long stamp, int own, UndoLog log) {
        FieldWriters entry = WriteEvidence.of(log).fieldWriters;
        boolean isOverwritten = entry.isForeign(stamp);
        entry.own = stamp <= 0 || isOverwritten ? ALL : own; // The other thread's call has reset the bits.
        entry.foreign = !Separation.IS_ON ? 0 : isOverwritten ? ALL : entry.foreign;
        if (isOverwritten || !entry.restoresStamp) {
            return stamp;
        }
        return entry.isForeign(entry.loggedStamp) ? -Math.abs(entry.loggedStamp) : entry.loggedStamp;
    }

    private boolean isForeign(long stamp) {
        return stamp != 0 && !log.epochs().isOwn(NewObjects.epochOf(stamp));
    }

    /**
     * Returns whether a primitive field must be restored; if not, skips its old value. The caller reads the field
     * before the evidence, so a write that makes it differ is never missing from the evidence.
     */
    public static boolean restores(long now, int field, int plain, int writer, UndoLog log) {
        boolean restores =
                WriteEvidence.of(log).fieldWriters.mayRestore(field, plain, writer) && now != log.peekNumber();
        if (!restores) {
            log.takeNumber();
        }
        return restores;
    }

    /** Like {@link #restores(long, int, int, int, UndoLog)}, for a reference. */
    public static boolean restores(@Nullable Object now, int field, int plain, int writer, UndoLog log) {
        boolean restores =
                WriteEvidence.of(log).fieldWriters.mayRestore(field, plain, writer) && now != log.peekReference();
        if (!restores) {
            log.takeReference();
        }
        return restores;
    }

    private boolean mayRestore(int field, int plain, int writer) {
        if (Separation.IS_ON && isOtherThread(writer)) {
            // A write can race with the reset of its bit. So a field without either bit is left too, unless the call
            // may have written it by reflection.
            foreign |= WriteEvidence.of(log).uses.hasPassedWoven() ? plain : plain | ~own;
        }
        return !isInspecting && (foreign & field) == 0;
    }

    public void clear() {
        if (earlier != null) {
            earlier = null;
        }
    }
}
