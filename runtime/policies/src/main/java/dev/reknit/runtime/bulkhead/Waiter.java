package dev.reknit.runtime.bulkhead;

/** An entry in the queue of {@link Permits}. */
interface Waiter {
    /**
     * Receives a permit. Called once, on any thread and without a lock; never after {@link Permits#withdraw} has
     * returned true.
     *
     * @param cell the cell to return it to
     */
    void granted(int cell);
}
