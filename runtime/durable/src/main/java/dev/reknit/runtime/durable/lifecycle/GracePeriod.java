package dev.reknit.runtime.durable.lifecycle;

import dev.reknit.runtime.durable.checkpoint.CallStillRunningException;
import dev.reknit.runtime.durable.context.ObjectContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The time for which a stop waits for running calls, in total for all objects and stores. It begins at construction.
 *
 * <p>A close accepts further calls during that time, and their changes must not be lost. So the calls that have begun
 * since get a second period, from the moment at which the close accepts no more. Thread-safe.
 */
public final class GracePeriod {
    private static final long NANOS = TimeUnit.SECONDS.toNanos(CallStillRunningException.WAIT_SECONDS);

    /** What each store gets of the second period, even if the calls of an earlier store have used that up. */
    private static final long MIN_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The objects whose calls have been running since the stop began. */
    private final Set<ObjectContext> running = ConcurrentHashMap.newKeySet();

    private volatile long end = System.nanoTime() + NANOS;
    private volatile boolean isSecond;

    /** Returns the value of {@link System#nanoTime} at which the current period ends. */
    long end() {
        return end;
    }

    /** Notes the call that is running on an object, if there is one. */
    public void begin(ObjectContext object) {
        if (object.lock().isLocked()) {
            running.add(object);
            object.lock().atEndOfCall(() -> running.remove(object));
        }
    }

    /** Returns whether the call that {@link #begin} has noted is still running. */
    public boolean isStillRunning(ObjectContext object) {
        return running.contains(object);
    }

    /** Waits until the running call and deliveries of an object have ended, or the period has. */
    void awaitWork(ObjectContext object) {
        object.extensions().forEach(each -> each.closing(end));
        awaitCall(object);
    }

    /** Waits until the running call on an object has ended, or the period has. */
    public void awaitCall(ObjectContext object) {
        if (object.lock().isLocked()) {
            CountDownLatch ended = new CountDownLatch(1);
            object.lock().atEndOfCall(ended::countDown);
            await(ended);
        }
    }

    /**
     * Begins the second period, and runs an action once for each object: with its lock as soon as the running call
     * ends, or without the lock if that call has had its time. Other threads may run the action.
     */
    public <T> void afterCalls(List<T> objects, Function<T, ObjectContext> context, Consumer<T> action) {
        long now = System.nanoTime();
        end = isSecond ? now + Math.max(end - now, MIN_NANOS) : now + NANOS;
        isSecond = true;
        List<Runnable> overdue = new ArrayList<>();
        for (T each : objects) {
            ObjectContext object = context.apply(each);
            AtomicBoolean hasBegun = new AtomicBoolean();
            CountDownLatch done = new CountDownLatch(1);
            Runnable once = () -> {
                if (!hasBegun.getAndSet(true)) {
                    action.accept(each);
                }
                done.countDown();
            };
            if (isStillRunning(object)) {
                once.run();
            } else if (!object.lock().atEndOfCall(once)) {
                overdue.add(() -> {
                    await(done);
                    once.run();
                });
            }
        }
        overdue.forEach(Runnable::run);
    }

    /** An interrupt does not end the wait, and is preserved. */
    private void await(CountDownLatch event) {
        try {
            boolean _ = event.await(end - System.nanoTime(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException deferred) {
            await(event);
            Thread.currentThread().interrupt();
        }
    }
}
