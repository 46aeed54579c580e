package dev.reknit.runtime.journal.commands;

import dev.reknit.runtime.encoding.types.StateOwner;
import dev.reknit.runtime.encoding.write.WrittenHash;
import dev.reknit.runtime.state.InstanceLock;
import dev.reknit.runtime.state.UndoLog;
import org.jspecify.annotations.Nullable;

/**
 * A durable object as its journaled calls see it: it supplies the journal, and is notified of the steps of a call.
 * Gates find it as the listener on the object's lock. An <i>entry</i> is the journal record of a command.
 *
 * @hidden Internal; not part of the API.
 */
public interface JournalOwner extends StateOwner {
    /** Returns the object's journal. */
    Journal journal();

    /** Returns what writes the object's redo records; null if it logs commands. */
    default @Nullable EffectLogging effects() {
        return null;
    }

    /**
     * Logs, before a command, the changes that were made outside of journaled calls since the last entry. Called with
     * the object's lock held, in the scope of the call, before its arguments are encoded.
     *
     * @param log the undo log, with the copies that were made when the scope was opened
     * @param from the index in the undo log at which those copies begin
     * @throws dev.reknit.StateCaptureException if a part cannot be saved; the body must not run
     * @throws dev.reknit.runtime.store.StoreException if the changes cannot be appended; the body must not run
     */
    void beforeCall(UndoLog log, int from);

    /**
     * Returns the number of an argument that is a part of the state; 0 for any other argument. Called
     * between {@link #beforeCall} and the body. Like that method, it may append a record.
     */
    long numberOf(Object argument, UndoLog log);

    /** Saves the durable objects among the arguments before the entry is appended, since its replay needs them. */
    default void saveReferred() {}

    /** Notes that the call has failed, so that the durable objects among its arguments need not be saved. */
    default void forgetReferred() {}

    /** Notes that the thread holding the lock begins a call that does not return until its record is durable. */
    default void beginsAwaited() {}

    /**
     * Notes that the thread holding the lock has appended a record, and will wait for that record to become durable
     * after it releases the lock.
     */
    default void willAwait(long position) {}

    /** Returns the hash of the values that a call writes; null if a replay does not compare them. */
    default @Nullable WrittenHash writtenHash() {
        return null;
    }

    /** Returns whether a change outside of journaled calls has been detected since the last journaled call began. */
    default boolean isChangedOutside() {
        return false;
    }

    /** Returns the sender of calls that all members of a cluster apply in one order; null if calls run only here. */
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

    /** Returns whether this thread is in a replayed call. */
    static boolean isInReplay() {
        Journal journal = CurrentCall.ofThread().journal();
        return journal != null && journal.isClosed(); // A journal is opened only after its replay.
    }

    /** Returns the listener on an object's lock; null if the object is not durable. */
    static @Nullable JournalOwner of(Object object) {
        return InstanceLock.of(object).listener() instanceof JournalOwner owner && owner.isOf(object) ? owner : null;
    }

    /** Notes a journaled call within a transaction, which creates the object even without a change. */
    default void calledIn(Object transaction) {}
}
