package dev.reknit.runtime.internal;

/**
 * A part of an environment that {@code Reknit.shutdown()} closes, although the part belongs to a higher-level module.
 */
public interface ClosedOnShutdown {
    /** Releases the resources of the part. Idempotent. */
    void shutdown();
}
