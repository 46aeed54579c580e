package dev.reknit.runtime.durable.shared;

import dev.reknit.runtime.atomic.OuterTransaction;
import dev.reknit.runtime.atomic.Participant;

/**
 * A participant that stores its changes as database rows. If it writes them in the database transaction that decides
 * the commit, they commit with it, and need no separate record of the decision.
 */
public interface RowParticipant extends Participant {
    /** Returns whether the changes commit as a part of the given transaction. */
    boolean isWrittenIn(OuterTransaction transaction);

    /** As {@link VersionedStore.Transaction#hasCommitted}. */
    boolean hasCommitted();
}
