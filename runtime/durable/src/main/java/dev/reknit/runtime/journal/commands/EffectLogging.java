package dev.reknit.runtime.journal.commands;

import dev.reknit.runtime.journal.records.JournaledMethod;
import dev.reknit.runtime.state.RedoListener;
import dev.reknit.runtime.state.Scope;
import dev.reknit.runtime.state.UndoLog;

/**
 * Logs the journaled calls of one object as redo records, which hold the values that a call has changed.
 *
 * @hidden Internal; not part of the API.
 */
public interface EffectLogging extends RedoListener {
    /**
     * Begins a call that is not nested in another journaled or atomic call.
     *
     * @param waits whether the call itself waits for the fsync; otherwise {@link JournalGate#awaitSafe} does
     */
    JournalGate.JournaledCall open(JournaledMethod method, Scope scope, UndoLog log, boolean waits);
}
