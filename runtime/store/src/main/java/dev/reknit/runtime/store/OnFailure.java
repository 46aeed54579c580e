package dev.reknit.runtime.store;

/**
 * How durable objects behave after their store has failed. Neither choice loses data that was acknowledged earlier.
 *
 * @hidden Internal; not part of the API.
 */
public enum OnFailure {
    /** Calls that need the store fail. */
    FAIL,

    /** Objects continue in memory. Later changes are not saved, and are lost when the process exits. */
    MEMORY
}
