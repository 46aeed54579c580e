package dev.reknit.runtime.state;

/**
 * Brings an object that moves between processes here for a call.
 *
 * @hidden Internal; not part of the API.
 */
public interface Residence {
    /** Lets a running handover go first. The caller is about to take the object's lock. */
    void awaitHandover();

    /** Acquires and reloads the object if necessary. The caller has just taken the lock, and releases it on a failure. */
    void acquire();

    /** Returns the object's place in the order of locking, which is the same in all processes. */
    int rank();
}
