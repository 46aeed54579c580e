package dev.reknit.runtime.durable.changes;

/** Learns of the changes that no call reports, and sees that they get saved. Called by any thread. */
public interface ChangeListener {
    /** The state was changed outside of calls. Must not block. */
    void changedOutside();

    /** A caller holds an untracked part, so the {@link WatchList} has to be compared soon. Must not block. */
    void partWatched();

    /** A call on another object has rolled back parts of this state, and has no scope open any more. May block. */
    void rolledBackByAnother();

    /** A background audit has found a reflective write, so a checkpoint is due. */
    void checkpointNeeded();

    /** Returns whether the object gets no checkpoint files, so that its whole state belongs in the journal at times. */
    boolean isPacked();
}
