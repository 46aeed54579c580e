package dev.reknit.runtime.state;

/**
 * Which entries of an {@link UndoLog} a hash of them is made of.
 *
 * @hidden Internal; not part of the API.
 */
public enum Digested {
    /** Those of fields and arrays, which are the same whenever the same is done. */
    FIELDS,

    /**
     * Those of collections that log their changes. The same collection may have to be copied in another process, where nothing is
     * known of its changes. What several threads change within one call is left out.
     */
    COLLECTIONS
}
