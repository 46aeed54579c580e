package dev.reknit.samples.mirrorsync.server;

import org.jspecify.annotations.Nullable;

/** Decides which faults the mirrors inject into requests. Safe for use by several threads. */
@FunctionalInterface
public interface Faults {
    /**
     * Returns the fault to inject into the next request for a file from a mirror.
     *
     * @param mirror the number of the mirror, from 0
     * @return null if the request is to succeed
     */
    @Nullable
    Fault next(int mirror, String path);
}
