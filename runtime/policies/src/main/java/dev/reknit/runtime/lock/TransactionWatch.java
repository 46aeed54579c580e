package dev.reknit.runtime.lock;

/**
 * Knows transactions of one kind. A lock that is taken within one is held to its end: the next holder has to see what
 * this one wrote.
 *
 * @hidden Internal; not part of the API.
 */
@FunctionalInterface
public interface TransactionWatch {
    /**
     * Has something done when the transaction of this thread has committed or rolled back.
     *
     * @param task for any thread
     * @return false if there is no transaction; the task is not done then
     */
    boolean atEnd(Runnable task);
}
