package dev.reknit.runtime.durable.changes;

/** The properties of an object's journaling mode on which change detection depends. */
public interface JournalMode {
    /**
     * Returns whether recovery may run calls again. Their results can then depend on more than the values in the state,
     * such as the iteration order of a hash table.
     */
    boolean replaysCalls();

    /** Returns how many journaled calls have returned since the object was constructed. */
    long count();

    /**
     * Called when a rollback has restored the entries of a hash table, but not their order. The caller holds the
     * object's lock.
     */
    default void reordered(Object hashTable) {}
}
