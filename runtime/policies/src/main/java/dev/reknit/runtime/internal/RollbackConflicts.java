package dev.reknit.runtime.internal;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.event.Site;
import org.jspecify.annotations.Nullable;

/** Receives the rollbacks that have kept changes, because another thread has written the same data. Thread-safe. */
public final class RollbackConflicts {
    private RollbackConflicts() {}

    /**
     * Publishes a conflict, and keeps all policies from repeating the calls that the current thread is in.
     *
     * @param parts describes the data that was not rolled back
     * @param failure the exception of the call; null if its result was rejected
     */
    public static void report(Site site, String parts, @Nullable Throwable failure) {
        Environment.current().reportRollbackConflict(site, parts, failure);
    }
}
