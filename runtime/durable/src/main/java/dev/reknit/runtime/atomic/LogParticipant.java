package dev.reknit.runtime.atomic;

import dev.reknit.runtime.store.Store;
import java.util.List;

/**
 * A participant that prepares by appending to the log of a store. The {@link OuterTransaction} has the records written.
 *
 * @hidden Internal; not part of the API.
 */
public interface LogParticipant extends Participant {
    /** Returns the store. */
    Store log();

    /** Returns the position of the record that prepares it. */
    long position();

    /** The deciding transaction commits the log up to {@link #position} itself, so there is nothing to wait for. */
    void commitsWithDecision();

    /** Returns whether the store is closed or has failed. For any thread. */
    boolean isClosed();

    /**
     * As {@link #doubt}, but suspends the objects of all prepared participants only until the outcome is known.
     *
     * @param prepared includes this one
     * @return true if the caller has to roll the unit back in memory meanwhile
     */
    boolean resolveLater(AtomicUnit unit, Participant decides, List<Participant> prepared);
}
