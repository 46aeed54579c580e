package dev.reknit.runtime.durable.checkpoint;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.reknit.runtime.durable.context.ObjectContext;
import dev.reknit.runtime.durable.context.YoungDaly;
import dev.reknit.runtime.time.Daemons;
import dev.reknit.runtime.time.Scheduler.Cancellable;
import java.lang.ref.Reference;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Requests the automatic checkpoints of one object: after a number of calls, after an interval, when its journal has
 * grown large, and while the JVM exits. The timer of an interval keeps the changed object reachable. Thread-safe.
 */
final class Triggers {
    private static final double INITIAL_COST_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final double MIN_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final double MAX_INTERVAL_NANOS = TimeUnit.HOURS.toNanos(1);

    /** The weight of the newest cost in the moving average. */
    private static final double WEIGHT = 0.25;

    private final ObjectContext object;
    private final CheckpointRequests requests;
    /** Whether a checkpoint that a trigger has requested is pending. */
    private final AtomicBoolean requested = new AtomicBoolean();

    /** Whether a trigger has fired while a checkpoint was pending. */
    private volatile boolean firedWhilePending;

    @GuardedBy("this")
    private int callsSinceCheckpoint;

    private volatile @Nullable Cancellable timer;
    private volatile double costNanos = INITIAL_COST_NANOS;
    private volatile boolean stopped;

    Triggers(ObjectContext object, CheckpointRequests requests) {
        this.object = object;
        this.requests = requests;
    }

    /** Counts a call that has changed the object. */
    void changedByCall(boolean isJournalLarge) {
        if (isJournalLarge && !requested.get()) {
            fire(CheckpointReason.LOG_SIZE);
        }
        int every = object.type().every();
        if (every > 0) {
            count(every);
        }
        changed();
    }

    private synchronized void count(int every) {
        if (++callsSinceCheckpoint >= every) {
            callsSinceCheckpoint = 0;
            fire(CheckpointReason.EVERY);
        }
    }

    /** Starts the interval, if the object has one and it is not running. */
    void changed() {
        if (timer == null && object.type().intervalNanos() != 0) {
            startInterval();
        }
    }

    /** Requests a checkpoint at once, because the JVM exits. */
    void exiting() {
        fire(CheckpointReason.SHUTDOWN);
    }

    private synchronized void startInterval() {
        if (timer == null && !stopped) {
            Object self = object.object();
            timer = Daemons.schedule(object.store().environment().scheduler(), intervalNanos(), () -> {
                elapsed();
                Reference.reachabilityFence(self);
            });
        }
    }

    private void elapsed() {
        synchronized (this) {
            timer = null;
        }
        fire(CheckpointReason.INTERVAL);
    }

    private long intervalNanos() {
        if (!object.type().isAutomatic()) {
            return object.type().intervalNanos();
        }
        double best =
                YoungDaly.interval(costNanos, object.store().failureHistory().meanNanosBetweenFailures());
        return (long) Math.max(MIN_INTERVAL_NANOS, Math.min(MAX_INTERVAL_NANOS, best));
    }

    private void fire(CheckpointReason reason) {
        firedWhilePending = true;
        if (!stopped && requested.compareAndSet(false, true)) {
            firedWhilePending = false;
            try {
                var _ = requests.request(reason, /* evenIfUnchanged= */ false).whenComplete((done, failure) -> {
                    requested.set(false);
                    if (failure != null) {
                        changed(); // Tries again after the interval.
                    } else if (firedWhilePending) {
                        fire(reason);
                    }
                });
            } catch (Error notRequested) {
                requested.set(false);
                throw notRequested;
            }
        }
    }

    /** Starts counting calls and time again, because a checkpoint is being taken. */
    synchronized void reset() {
        callsSinceCheckpoint = 0;
        Cancellable running = timer;
        if (running != null) {
            running.cancel();
            timer = null;
        }
    }

    /** Adds the duration of a checkpoint to the moving average from which the automatic interval is computed. */
    void recordCost(long nanos) {
        costNanos += (nanos - costNanos) * WEIGHT;
    }

    synchronized void stop() {
        stopped = true;
        reset();
    }

    /** Returns whether the timer of an interval is running, which keeps the object reachable. */
    boolean isScheduled() {
        return timer != null;
    }
}
