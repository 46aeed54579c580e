package dev.reknit.runtime.durable.context;

import dev.reknit.runtime.atomic.AtomicUnit;
import dev.reknit.runtime.atomic.Participant;

/**
 * A store in a transaction that can skip the two-phase commit: it appends an ordinary commit record, and leaves it to
 * another participant to commit that record.
 */
public interface StagedParticipant extends Participant {
    /** Appends the changes as an ordinary commit record. {@link #finish} follows, or {@link #takeBack} to roll back. */
    void stage(AtomicUnit unit);
}
