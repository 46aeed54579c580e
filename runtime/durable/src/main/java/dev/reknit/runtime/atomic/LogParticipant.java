package dev.reknit.runtime.atomic;

import dev.reknit.runtime.store.Store;
import java.util.List;

/**
 * A store in a two-phase commit. It prepares by appending the transaction's changes to its journal. The
 * {@link OuterTransaction} triggers the writing of the records.
 *
 * @hidden Internal; not part of the API.
 */
public interface LogParticipant extends Participant {
    /** Returns the store. */
    Store log();

    /** Returns the position of this participant's prepare record. */
    long position();

    /**
     * Reports that the deciding transaction itself commits the journal up to {@link #position}, so that this
     * participant need not wait for the journal to become durable.
     */
    void commitsWithDecision();

    /** Returns whether the store is closed or has failed. Any thread may call this. */
    boolean isClosed();

    /**
     * Reports an unknown outcome, and suspends the objects of all prepared participants until it is known.
     *
     * @param prepared includes this one
     * @return true if the caller has to roll the object transaction back in memory meanwhile
     */
    boolean resolveLater(AtomicUnit unit, Participant decides, List<Participant> prepared);
}
