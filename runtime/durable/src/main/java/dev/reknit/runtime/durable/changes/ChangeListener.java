package dev.reknit.runtime.durable.changes;

/**
 * Receives the changes of a durable object that none of its calls will commit, such as a write to a list that a getter
 * has returned, and arranges for them to be saved. Called by any thread.
 */
public interface ChangeListener {
    /** Called when the state was changed outside of calls. Must not block. */
    void changedOutside();

    /**
     * Called when a caller holds an untracked part, so that the {@link WatchList} has to be compared soon. Must not
     * block.
     */
    void partWatched();

    /**
     * Called when a call on another object has rolled back parts of this state, and no longer has an open scope. May
     * block.
     */
    void rolledBackByAnother();

    /** Called when a background comparison has found a write by reflection, so that a checkpoint is due. */
    void checkpointNeeded();

    /**
     * Returns whether the object gets no checkpoint files, so that its whole state has to be written to the journal
     * from time to time.
     */
    boolean isPacked();
}
