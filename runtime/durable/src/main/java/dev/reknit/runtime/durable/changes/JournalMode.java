package dev.reknit.runtime.durable.changes;

/**
 * What change detection needs to know about an object's journal: above all, whether it holds changed values (redo
 * records), or calls that recovery runs again (commands).
 */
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
