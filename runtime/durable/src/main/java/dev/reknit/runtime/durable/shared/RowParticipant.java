package dev.reknit.runtime.durable.shared;

import dev.reknit.runtime.atomic.OuterTransaction;
import dev.reknit.runtime.atomic.Participant;

/** A participant whose changes may be rows of the deciding transaction. It then needs no record of the decision. */
public interface RowParticipant extends Participant {
    /** Returns whether the changes commit as a part of the given transaction. */
    boolean isWrittenIn(OuterTransaction transaction);

    /** As {@link VersionedStore.Transaction#hasCommitted}. */
    boolean hasCommitted();
}
