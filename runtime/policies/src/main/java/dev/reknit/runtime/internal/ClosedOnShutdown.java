package dev.reknit.runtime.internal;

/** A part of an environment that {@code Reknit.shutdown()} closes, although it belongs to a module further up. */
public interface ClosedOnShutdown {
    /** Releases the resources of the part. Idempotent. */
    void shutdown();
}
