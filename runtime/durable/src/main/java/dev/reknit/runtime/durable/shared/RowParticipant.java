package dev.reknit.runtime.durable.shared;

import dev.reknit.runtime.atomic.OuterTransaction;
import dev.reknit.runtime.atomic.Participant;

/**
 * A participant of an atomic call that stores its changes as rows. If it writes them in the transaction that decides
 * the commit, they commit with it, and need no separate record of the decision.
 */
public interface RowParticipant extends Participant {
    /** Returns whether the changes commit as a part of the given transaction. */
    boolean isWrittenIn(OuterTransaction transaction);

    /** Asks the database whether the rows were committed, after the commit got no answer. */
    boolean hasCommitted();
}
