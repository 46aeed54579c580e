package dev.reknit.runtime.state;

/**
 * Selects the entries of an {@link UndoLog} that go into each of the two {@linkplain Digests hashes} by which a
 * replayed call is compared with the original.
 *
 * @hidden Internal; not part of the API.
 */
public enum DigestSelection {
    /** The entries of fields and arrays, which are the same in every execution of a call. */
    FIELDS,

    /**
     * The entries of tracked collections. Another process may have to copy the same collection instead of tracking it,
     * and then has no entries for its changes. Changes that several threads make within one call are excluded.
     */
    COLLECTIONS
}
