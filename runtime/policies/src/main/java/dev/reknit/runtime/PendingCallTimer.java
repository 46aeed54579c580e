package dev.reknit.runtime;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.reknit.runtime.time.Scheduler.Cancellable;
import dev.reknit.runtime.time.SystemTime;
import org.jspecify.annotations.Nullable;

/**
 * Wakes the {@link PendingCall}s of one method at their timeouts, with one timer. The calls have the same limit, so a
 * new call nearly always belongs at the end of the list, which is ordered by deadline. Thread-safe.
 */
final class PendingCallTimer implements Runnable {
    /** The longest time for which the system's timer outlives the last call, and retains the class loader. */
    private static final long LINGER_NANOS = 1_000_000_000;

    private final Environment environment;

    /** Whether the timer stays when the list becomes empty, for the next call. A test must find no timer left. */
    private final boolean lingers;

    @GuardedBy("this")
    private @Nullable PendingCall first;

    @GuardedBy("this")
    private @Nullable PendingCall last;

    @GuardedBy("this")
    private @Nullable Cancellable timer;

    /** When the timer is due, which is no later than the first deadline. */
    @GuardedBy("this")
    private long dueNanos;

    PendingCallTimer(Environment environment) {
        this.environment = environment;
        this.lingers = environment.scheduler() == SystemTime.INSTANCE;
    }

    synchronized void add(PendingCall call) {
        PendingCall before = last;
        PendingCall after = null;
        // Other calls overtake one whose method is slow to return.
        while (before != null && before.timeoutNanos() - call.timeoutNanos() > 0) {
            after = before;
            before = before.earlier;
        }
        link(before, call);
        link(call, after);
        if (timer == null || call.timeoutNanos() - dueNanos < 0) {
            restartTimer();
        }
    }

    /** Removes a call, unless it is not in the list. */
    synchronized void remove(PendingCall call) {
        if (call == first || call.earlier != null) {
            unlink(call);
            if (first == null && !lingers) {
                restartTimer();
            }
        }
    }

    /** Wakes the calls that are due. Ending a call may block, so each has its own task. */
    @Override
    public void run() {
        PendingCall own = takeDue();
        try {
            for (PendingCall other = takeDue(); other != null; other = takeDue()) {
                environment.scheduler().schedule(0, other::wake);
            }
        } finally {
            restartTimer(); // Even after an error, since all later calls depend on it.
        }
        if (own != null) {
            own.wake();
        }
    }

    private synchronized @Nullable PendingCall takeDue() {
        PendingCall call = first;
        if (call == null || call.timeoutNanos() - environment.clock().nanoTime() > 0) {
            return null;
        }
        unlink(call);
        return call;
    }

    private synchronized void restartTimer() {
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
        if (first != null) {
            long now = environment.clock().nanoTime();
            long delay = Math.min(first.timeoutNanos() - now, lingers ? LINGER_NANOS : Long.MAX_VALUE);
            dueNanos = now + delay;
            timer = environment.scheduler().schedule(Math.max(0, delay), this);
        }
    }

    @GuardedBy("this")
    private void unlink(PendingCall call) {
        link(call.earlier, call.later);
        call.earlier = null;
        call.later = null;
    }

    /** Makes two calls adjacent. Null stands for either end of the list. */
    @GuardedBy("this")
    private void link(@Nullable PendingCall call, @Nullable PendingCall next) {
        if (call == null) {
            first = next;
        } else {
            call.later = next;
        }
        if (next == null) {
            last = call;
        } else {
            next.earlier = call;
        }
    }
}
