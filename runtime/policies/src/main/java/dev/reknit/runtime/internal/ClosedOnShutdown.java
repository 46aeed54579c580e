package dev.reknit.runtime.internal;

/**
 * A part of an environment that {@code Reknit.shutdown()} closes. This interface lets it close parts that belong to
 * higher-level modules.
 */
public interface ClosedOnShutdown {
    /** Releases the resources of the part. Idempotent. */
    void shutdown();
}
