package dev.reknit.runtime.journal;

/**
 * Is notified of the progress and the problems of a replay.
 *
 * @hidden Internal; not part of the API.
 */
public interface ReplayListener {
    /**
     * Another entry was replayed.
     *
     * @param done the number of entries so far
     */
    void progress(long done);

    /**
     * A replayed call, or a change between it and the next, differs from the original. Reported once for each method.
     * The replay continues, unless this throws.
     *
     * @param position the entry that was replayed last; 0 for none
     * @param method its method, or the name in the entry if there is no such method
     */
    void diverged(long position, String method);

    /**
     * A replayed call has not diverged, but only a part of its effects could be compared. Reported once for each
     * method.
     */
    void uncompared(long position, String method);

    /** Returns whether the user allows an entry to be discarded if it cannot be replayed. */
    boolean isGivenUp(long position);

    /** Such an entry could not be replayed, and is voided permanently. */
    void givenUp(long position, String method, Throwable failure);
}
