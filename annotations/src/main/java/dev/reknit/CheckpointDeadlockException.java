package dev.reknit;

/**
 * Thrown when calls of {@link Checkpointed} methods deadlock, with each other or with threads that hold other locks.
 * The method was not run. When the exception leaves the outer call, that call is rolled back and releases its object.
 * The message names the objects, threads and methods.
 */
public class CheckpointDeadlockException extends FaultToleranceException {
    private static final long serialVersionUID = 1;

    /**
     * Creates the exception.
     *
     * @param message a description of the deadlock
     */
    public CheckpointDeadlockException(String message) {
        this("Checkpointed", message);
    }

    CheckpointDeadlockException(String policy, String message) {
        super(policy, message, null);
    }
}
