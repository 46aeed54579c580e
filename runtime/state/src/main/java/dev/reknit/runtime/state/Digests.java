package dev.reknit.runtime.state;

/**
 * A reusable holder for two hashes of a call's undo log entries: one for fields and arrays, and one for collections.
 * Recovery compares them to detect a replayed call that behaves differently from the original. Not thread-safe.
 *
 * @hidden Internal; not part of the API.
 */
public final class Digests {
    private long fields;
    private long collections;

    /** Creates an empty holder. */
    public Digests() {}

    /** Maps a hash that happens to be 0 to 1, because 0 means unknown. */
    static long known(long hash) {
        return hash == 0 ? 1 : hash;
    }

    void set(long ofFields, long ofCollections) {
        fields = ofFields;
        collections = ofCollections;
    }

    /** Returns the hash of the changes to fields and arrays. */
    public long fields() {
        return fields;
    }

    /** Returns the hash of the changes to collections; 0 (unknown) if an untracked object was copied. */
    public long collections() {
        return collections;
    }
}
