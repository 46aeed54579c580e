package dev.reknit.runtime.durable.context;

import dev.reknit.runtime.atomic.AtomicUnit;
import dev.reknit.runtime.atomic.Participant;

/**
 * The journal of one store as a transaction participant. It can also delegate the commit of its record to another
 * participant.
 */
public interface StagedParticipant extends Participant {
    /** Appends the changes as an ordinary commit record. {@link #finish} or {@link #takeBack} follows. */
    void stage(AtomicUnit unit);
}
