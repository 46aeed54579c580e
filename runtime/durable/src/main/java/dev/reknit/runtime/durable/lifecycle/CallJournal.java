package dev.reknit.runtime.durable.lifecycle;

import dev.reknit.runtime.state.UndoLog;

/** The way in which one durable object logs its calls: by effects or by commands. Guarded by the object's lock. */
public interface CallJournal {
    /**
     * Notes the end of a call that is within no other call on the object.
     *
     * @param settled whether no enclosing call on another object can roll it back
     * @return whether it counts as a change
     */
    boolean callEnded(UndoLog log, int from, boolean settled);

    /** Logs the changes that were made outside of journaled calls. The caller saves the referred objects. */
    void flush();

    /** As {@link #flush}, after saving the referred objects. */
    void save();

    /** Returns how many journaled calls have returned since the object was constructed. */
    long count();
}
