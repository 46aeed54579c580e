package dev.reknit.runtime.state;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import org.jspecify.annotations.Nullable;

/** Lets a durable object reject the writes to its tracked parts. Thread-safe. */
final class WriteGuard {
    /**
     * The checks by the ids of their change trackers. They outlast a tracker, whose parts have no owner during a
     * reload.
     */
    static final Cache<Long, CrossProcessLock.Guard> CHECKS =
            Caffeine.newBuilder().weakValues().executor(Runnable::run).build();

    private WriteGuard() {}

    /** Throws if this thread must not write an object. Returns whether the object has a check. */
    static boolean check(Marked part) {
        var check = ChangeTracker.hasNumber(part) && !UndoLog.isPaused()
                ? CHECKS.getIfPresent(ChangeTracker.ownerId(part))
                : null;
        if (check != null) {
            check.checkWrite(part);
        }
        return check != null;
    }

    /** Returns the shared object that has given a part its mark, also during a reload; null if that is unknown. */
    static @Nullable Object ownerOf(Marked part) {
        CrossProcessLock.Guard guard =
                ChangeTracker.hasNumber(part) ? CHECKS.getIfPresent(ChangeTracker.ownerId(part)) : null;
        return guard == null ? null : guard.owner();
    }

    /** Shows a part to its owner before a call logs or copies it. */
    static void beforeUse(Object object) {
        if (object instanceof Marked part && ChangeTracker.hasNumber(part)) {
            CrossProcessLock.Guard guard = CHECKS.getIfPresent(ChangeTracker.ownerId(part));
            if (guard != null) {
                guard.beforeUse(part);
            }
        }
    }
}
