package dev.reknit.runtime.state;

import java.util.IdentityHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Restores the transient fields of objects that {@linkplain Residence several processes share} when a call is rolled
 * back. Such a field may cache a value that was derived from the undone changes, and the undo log has no entries for
 * it. So each {@link Scope} captures these fields when it first sees the object.
 */
final class ScopeCaches {
    /** For each object, the task that restores its transient fields; null if there is none. */
    private @Nullable Map<Residence, Runnable> captured;

    void capture(@Nullable Object self, @Nullable Object @Nullable [] arguments) {
        captureIfShared(self);
        for (int i = 0; arguments != null && i < arguments.length; i++) {
            captureIfShared(arguments[i]);
        }
    }

    private void captureIfShared(@Nullable Object object) {
        if (object != null && InstanceLock.isDurable(object)) {
            capture(InstanceLock.of(object).residence());
        }
    }

    void capture(@Nullable Residence object) {
        if (object != null) {
            add(object, object.captureCaches());
        }
    }

    private void add(Residence object, @Nullable Runnable restoring) {
        if (restoring != null) {
            if (captured == null) {
                captured = new IdentityHashMap<>(2);
            }
            captured.putIfAbsent(object, restoring);
        }
    }

    /** @param hadChanges whether the rollback has changed any state; otherwise no cache is stale */
    void rolledBack(boolean hadChanges) {
        if (captured != null && hadChanges) {
            captured.values().forEach(Runnable::run);
        }
        captured = null;
    }

    /** Passes the tasks to the enclosing scope, which prefers its own, older ones. */
    void end(@Nullable ScopeCaches enclosing) {
        Map<Residence, Runnable> own = captured;
        captured = null;
        if (own != null && enclosing != null) {
            own.forEach(enclosing::add);
        }
    }
}
