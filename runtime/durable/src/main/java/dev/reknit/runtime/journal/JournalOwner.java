package dev.reknit.runtime.journal;

import dev.reknit.runtime.encoding.StateOwner;
import dev.reknit.runtime.encoding.WrittenHash;
import dev.reknit.runtime.journal.commands.CurrentCall;
import dev.reknit.runtime.state.InstanceLock;
import dev.reknit.runtime.state.UndoLog;
import org.jspecify.annotations.Nullable;

/**
 * What a durable object has with its lock: by it, the gates of its methods find its journal.
 *
 * @hidden Internal; not part of the API.
 */
public interface JournalOwner extends StateOwner {
    /** The object's journal. */
    Journal journal();

    /** Returns the redo path of the object; null if it logs commands. */
    default @Nullable EffectLogging effects() {
        return null;
    }

    /**
     * A journaled call is about to be made: what was changed outside of such calls since the last entry is written to the log, if anything was. Called with
     * the object's lock held, in the scope of the call, before its arguments are taken.
     *
     * @param log has what the opening of the scope copied
     * @param from where that begins
     * @throws dev.reknit.StateCaptureException if something cannot be saved; the call must not be made
     * @throws dev.reknit.runtime.store.StoreException if it cannot be written; the same
     */
    void beforeCall(UndoLog log, int from);

    /**
     * The number that an argument has in the log at this point; 0 if it is no object of the state. To be called between {@link #beforeCall}
     * and the body; may write to the log, as that does.
     */
    long numberOf(Object argument, UndoLog log);

    /** The entry of a call is about to be appended: other owners among its arguments have to be there when it is run again. */
    default void saveReferred() {}

    /** The call has failed, so they need not. */
    default void forgetReferred() {}

    /** Who holds the object's lock begins a call that returns only when it is safe. */
    default void beginsAwaited() {}

    /** A record of the object was appended, and who holds its lock will give that up before it waits until the record is safe. */
    default void willAwait(long position) {}

    /** What takes the values that a call writes; null if they are not compared when it is run again. */
    default @Nullable WrittenHash writtenHash() {
        return null;
    }

    /** Whether something is known to have been changed outside of journaled calls since the last one began. */
    default boolean isChangedOutside() {
        return false;
    }

    /** Where calls go that every process makes, in one order; null if this process makes its own. */
    default @Nullable OrderedCalls ordered() {
        return null;
    }

    /** Returns whether this thread is in a journaled call. */
    static boolean isInCall() {
        UndoLog log = UndoLog.current();
        return (log != null && log.redo() != null) || isInCommand();
    }

    /** Returns whether this thread is in a call that is logged as a command. */
    static boolean isInCommand() {
        return CurrentCall.journalOfThread() != null;
    }

    /** Whether that is one that is run again. */
    static boolean isInReplay() {
        Journal journal = CurrentCall.ofThread().journal();
        return journal != null && journal.isClosed();
    }

    /** What an object has with its lock; null if it is not durable. */
    static @Nullable JournalOwner of(Object object) {
        return InstanceLock.of(object).listener() instanceof JournalOwner owner && owner.isOf(object) ? owner : null;
    }
}
