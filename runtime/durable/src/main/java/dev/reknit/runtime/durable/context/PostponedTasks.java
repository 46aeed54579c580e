package dev.reknit.runtime.durable.context;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.reknit.runtime.event.StoreCode;
import dev.reknit.runtime.time.Daemons;
import dev.reknit.runtime.time.SystemTime;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;

/**
 * The tasks of a {@link CheckpointWriter} that have met a running call. The end of that call resumes them. Until then,
 * a timer resumes those that are overdue, and warns of a call that has delayed them for a minute. Thread-safe.
 */
final class PostponedTasks {
    private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long WARNING_SECONDS = 60;

    /** How long the next call gives way. If the writer is later, the task waits for the end of that call. */
    private static final long RESERVED_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final long RESERVED_AT_STOP_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Changed only under this object's monitor. */
    private final Map<ObjectContext, Delay> delays = new ConcurrentHashMap<>();

    @GuardedBy("this")
    private boolean isCheckScheduled;

    interface Task {
        boolean isOverdue();

        /** Queues the task again. Does not block. */
        void resume();
    }

    /** The tasks that wait for one call. It lasts as long as the call, even if they give up and are repeated. */
    private static final class Delay {
        final Queue<Task> tasks = new ConcurrentLinkedQueue<>();
        final long since;
        boolean isReported;

        Delay(long since) {
            this.since = since;
        }
    }

    void add(ObjectContext object, Task task) {
        synchronized (this) {
            scheduleCheck();
            boolean isKnown = delays.containsKey(object);
            delays.computeIfAbsent(object, _ -> new Delay(now(object))).tasks.add(task);
            if (isKnown) {
                return;
            }
        }
        object.lock().atEndOfCall(() -> {
            // A shared object's task needs the row first, which the next call may have locked already.
            if (has(object) && !object.isMovable()) {
                object.lock().reserve(object.store().isStopping() ? RESERVED_AT_STOP_NANOS : RESERVED_NANOS);
            }
            resume(object, /* isCallOver= */ true);
        });
    }

    boolean has(ObjectContext object) {
        Delay delay = delays.get(object);
        return delay != null && !delay.tasks.isEmpty();
    }

    private synchronized void resume(ObjectContext object, boolean isCallOver) {
        Delay delay = delays.get(object);
        if (delay != null) {
            for (Task each : delay.tasks) {
                if (isCallOver || each.isOverdue()) {
                    each.resume();
                    delay.tasks.remove(each);
                }
            }
            if (delay.tasks.isEmpty() && (isCallOver || object.state() == ObjectState.CLOSED)) {
                delays.remove(object);
            }
        }
    }

    @GuardedBy("this")
    private void scheduleCheck() {
        if (!isCheckScheduled) {
            var _ = Daemons.schedule(SystemTime.INSTANCE, CHECK_NANOS, this::check);
            isCheckScheduled = true;
        }
    }

    private void check() {
        for (ObjectContext each : List.copyOf(delays.keySet())) {
            resume(each, !each.lock().isLocked()); // An ended call may have lacked the heap or stack to do that.
            warnIfLate(each);
        }
        synchronized (this) {
            isCheckScheduled = false;
            if (!delays.isEmpty()) {
                scheduleCheck();
            }
        }
    }

    private void warnIfLate(ObjectContext object) {
        Delay delay = delays.get(object);
        long seconds = delay == null ? 0 : TimeUnit.NANOSECONDS.toSeconds(now(object) - delay.since);
        if (delay != null && !delay.isReported && has(object) && seconds >= WARNING_SECONDS) {
            delay.isReported = true;
            object.store()
                    .report(StoreCode.CHECKPOINT_DELAYED, object, object.lock().runningCall(), seconds);
        }
    }

    private static long now(ObjectContext object) {
        return object.store().environment().clock().nanoTime();
    }
}
