package dev.reknit.runtime.state;

/**
 * Two hashes of what a call did, to be used again and again. For one thread.
 *
 * @hidden Internal; not part of the API.
 */
public final class Digests {
    private long fields;
    private long collections;

    /** Creates one with nothing in it. */
    public Digests() {}

    /** In the place of a hash that is by chance what stands for unknown. */
    static long known(long hash) {
        return hash == 0 ? 1 : hash;
    }

    void set(long ofFields, long ofCollections) {
        fields = ofFields;
        collections = ofCollections;
    }

    /** Of how fields and arrays were changed. */
    public long fields() {
        return fields;
    }

    /** Of how collections were; 0 for unknown, if something was copied that cannot log its changes. */
    public long collections() {
        return collections;
    }
}
