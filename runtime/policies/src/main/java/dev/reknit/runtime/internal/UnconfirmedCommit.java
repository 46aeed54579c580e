package dev.reknit.runtime.internal;

import java.util.List;

/** A commit to a shared store that has failed or got no answer, as the rollback of its call sees it. */
public interface UnconfirmedCommit {
    /** Returns whether the database may have some of the changes. */
    boolean mayBeStored();

    /** Returns the objects that the call has written, except the stored parts of the objects that failed to commit. */
    List<Object> writtenBesideParts();

    /** Returns whether the commit would have added an object to a state, or that state has others of its class. */
    boolean isEntity(Object object);

    /** Has a task run before the next call that locks one of the objects, if the commit turns out to be lost. */
    void ifLost(Runnable task);
}
