package dev.reknit.runtime.lock;

/**
 * Reports the end of one kind of transaction. A lock that is acquired inside a transaction is held until the
 * transaction ends, so that the next holder sees the transaction's writes.
 *
 * @hidden Internal; not part of the API.
 */
@FunctionalInterface
public interface TransactionWatch {
    /**
     * Runs a task when this thread's transaction has committed or rolled back.
     *
     * @param task may run on any thread
     * @return false if there is no transaction; the task then never runs
     */
    boolean atEnd(Runnable task);
}
