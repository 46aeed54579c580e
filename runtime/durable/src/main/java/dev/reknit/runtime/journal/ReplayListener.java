package dev.reknit.runtime.journal;

import dev.reknit.runtime.encoding.read.ObjectLoader;

/**
 * A listener for the progress and the problems of a replay, in which recovery runs the logged calls (entries) again.
 *
 * @hidden Internal; not part of the API.
 */
public interface ReplayListener {
    /**
     * Reports that another entry was replayed.
     *
     * @param done the number of entries so far
     */
    void progress(long done);

    /** Reports that a loader has read the arguments of the next call. The call is replayed, unless the listener throws. */
    void argumentsRead(ObjectLoader loader);

    /**
     * Reports that a replayed call, or a change between that call and the next, differs from the original. Called once
     * for each method. The replay continues, unless the listener throws.
     *
     * @param position the entry that was replayed last; 0 for none
     * @param method the method of that entry, or the name in the entry if there is no such method
     */
    void diverged(long position, String method);

    /**
     * Reports that a replayed call has not diverged, but only a part of its effects could be compared. Called once for
     * each method.
     */
    void uncompared(long position, String method);

    /** Returns whether the user allows an entry to be discarded if it cannot be replayed. */
    boolean isGivenUp(long position);

    /**
     * Reports that an entry that the user allows to be discarded could not be replayed, and is now discarded for good.
     */
    void givenUp(long position, String method, Throwable failure);
}
