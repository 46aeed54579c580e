package dev.reknit.runtime.journal;

/**
 * Is told how running a journal again goes on.
 *
 * @hidden Internal; not part of the API.
 */
public interface ReplayListener {
    /**
     * Another entry was run.
     *
     * @param done how many were
     */
    void progress(long done);

    /**
     * What an entry did, or what changed the object between it and the next, is not what it was when it was written. Told once for each method; the replay
     * goes on, unless this throws.
     *
     * @param position the entry that was run last; 0 for none
     * @param method its method, or what it says that it is of
     */
    void diverged(long position, String method);

    /** An entry was run and has not diverged, but not all that it did could be compared. Told once for each method. */
    void uncompared(long position, String method);

    /** Whether the user has said that an entry may be lost if it cannot be run. */
    boolean isGivenUp(long position);

    /** An entry that may be lost could not be run: it is taken as one that did not happen, for ever. */
    void givenUp(long position, String method, Throwable failure);
}
