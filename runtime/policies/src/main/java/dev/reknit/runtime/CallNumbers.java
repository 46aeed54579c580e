package dev.reknit.runtime;

import dev.reknit.runtime.event.Event;
import dev.reknit.runtime.internal.Unloading;
import java.lang.ref.WeakReference;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Assigns the numbers that correlate the events of one call. Most calls have no event and get no number. A {@link Run}
 * holds its own number; this class finds the number for other events on the same thread.
 */
final class CallNumbers {
    private static final AtomicLong LATEST = new AtomicLong();
    private static final ThreadLocal<@Nullable Running> RUNNING = new ThreadLocal<>();
    private static final ThreadLocal<@Nullable Rejected> REJECTED = Unloading.threadLocal();

    private CallNumbers() {}

    /** A numbered call for which this thread is making another attempt. */
    private record Running(Run run, @Nullable Running outer) {}

    /** A first attempt that published an event before its run existed. The run will begin with this failure. */
    private record Rejected(WeakReference<Throwable> failure, long number) {}

    /**
     * Returns the call number for a run: the number of its earlier events if there are any, and otherwise a new number.
     */
    static long ofRun(@Nullable Throwable failure) {
        Rejected before = REJECTED.get();
        if (before == null) {
            return LATEST.incrementAndGet();
        }
        REJECTED.remove();
        return failure != null && before.failure.refersTo(failure) ? before.number : LATEST.incrementAndGet();
    }

    /** Returns the number for an event that no run publishes; 0 if its call is unknown. */
    static long ofEvent(Event event, @Nullable Throwable failure) {
        Running running = RUNNING.get();
        boolean isOfRunning = running != null
                && (event.site() == null
                        || event.site().equals(running.run.method().site()));
        if (running != null && (isOfRunning || failure == null)) {
            return running.run.number();
        }
        if (failure == null) {
            return 0;
        }
        Rejected before = REJECTED.get();
        if (before != null && before.failure.refersTo(failure)) {
            return before.number;
        }
        long number = LATEST.incrementAndGet();
        REJECTED.set(new Rejected(new WeakReference<>(failure), number));
        return number;
    }

    /** Records that this thread makes another attempt of a numbered call. */
    static void enter(Run run) {
        Running outer = RUNNING.get();
        if (outer == null || outer.run != run) {
            RUNNING.set(new Running(run, outer));
        }
    }

    /** Records that a numbered call has ended. */
    static void leave(Run run) {
        Running running = RUNNING.get();
        if (running == null || running.run != run) {
            return;
        }
        if (running.outer == null) {
            RUNNING.remove();
        } else {
            RUNNING.set(running.outer);
        }
    }
}
