package dev.reknit.runtime.view;

/**
 * An atomic method.
 *
 * @param committed the calls that committed
 * @param rolledBack the calls that rolled back
 * @param inDoubt the calls whose outcome is unknown until the next start
 * @param objects how many durable objects were changed
 * @param waits how often a call had to wait for an object
 * @param timeouts the lock timeouts
 * @param deadlocks the deadlocks
 */
public record AtomicView(
        String name,
        long committed,
        long rolledBack,
        long inDoubt,
        long objects,
        long waits,
        long timeouts,
        long deadlocks) {}
