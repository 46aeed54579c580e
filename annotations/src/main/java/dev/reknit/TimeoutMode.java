package dev.reknit;

/** Determines how an attempt is stopped when it times out. */
public enum TimeoutMode {
    /**
     * Interrupts the calling thread. The call ends only when the method returns or throws, so a method that ignores
     * interrupts delays the caller.
     */
    INTERRUPT,

    /**
     * Runs the method on a daemon thread, and releases the caller on time. The attempt is interrupted, but may keep
     * running; its outcome is discarded. It does not hold the caller's locks and transactions, so this mode fails the
     * build with {@link Checkpointed} or {@code synchronized}.
     */
    ABANDON,

    /**
     * Like {@link #ABANDON}, but the attempt is not interrupted, and its stage or future is not cancelled. Use it where
     * an interrupt would break a shared resource: it closes a {@link java.nio.channels.FileChannel} for all threads.
     */
    DETACH
}
