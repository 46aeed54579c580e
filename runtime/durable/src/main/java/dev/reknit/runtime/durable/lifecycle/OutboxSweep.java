package dev.reknit.runtime.durable.lifecycle;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.Identity;
import dev.reknit.runtime.event.StoreEvent;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.runtime.store.StoreLockedException;
import dev.reknit.runtime.time.Scheduler.Cancellable;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Loads the objects of one class that have outbox messages and no process, such as those of a process that has crashed.
 * Loading starts their delivery. Its rounds follow each other.
 */
final class OutboxSweep {
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long PAGE_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final int PAGE = 64;

    /** Bounds the heap while a receiver is down, since an object with messages stays in memory. */
    private static final int MAX_DELIVERING = 1_000;

    private final SharedObjects shared;
    private final DurableClass type;
    private final Function<String, @Nullable Object> load;
    private final List<DurableObject> delivering = new ArrayList<>();
    private @Nullable String after;

    /** Guarded by this. */
    private @Nullable Cancellable timer;

    OutboxSweep(SharedObjects shared, DurableClass type, Function<String, @Nullable Object> load) {
        this.shared = shared;
        this.type = type;
        this.load = load;
    }

    static boolean hasMessages(DurableClass type, Object object) {
        return type.outboxes().keySet().stream()
                .anyMatch(each -> type.outbox(object, each).size() > 0);
    }

    OutboxSweep start() {
        schedule(0);
        return this;
    }

    private synchronized void schedule(long nanos) {
        if (!shared.isClosed()) {
            timer = shared.environment().scheduler().schedule(nanos, this::run);
        }
    }

    synchronized void stop() {
        if (timer != null) {
            timer.cancel();
        }
    }

    private void run() {
        boolean more = false;
        try (Environment.Binding here = shared.environment().bind()) {
            delivering.removeIf(this::isDone);
            if (delivering.size() < MAX_DELIVERING) {
                List<String> keys = shared.undelivered(type, after, PAGE);
                keys.forEach(this::load);
                more = keys.size() == PAGE;
                after = more ? keys.get(PAGE - 1) : null;
            }
        } catch (StoreException unavailable) {
            // The store reports its outage.
        } finally {
            schedule(more ? PAGE_PAUSE_NANOS : PAUSE_NANOS);
        }
    }

    private boolean isDone(DurableObject durable) {
        Object object = durable.object();
        return object == null || durable.state() == DurableObject.State.CLOSED || !hasMessages(type, object);
    }

    /** Synchronized, so that no load follows {@link #stop}, which would open the store again. */
    private synchronized void load(String key) {
        try {
            Object object = shared.isClosed() ? null : load.apply(key);
            if (object != null) {
                delivering.add(Objects.requireNonNull(DurableObject.of(object)));
            }
        } catch (StoreLockedException takenMeanwhile) {
            // Its holder delivers the messages.
        } catch (RuntimeException failure) {
            if (!shared.isClosed() && shared.subjects().add(List.of(this, failure.getClass()))) {
                shared.environment()
                        .publish(new StoreEvent.Undelivered(
                                new Identity(type.name(), key).toString(),
                                shared.toString(),
                                String.join(", ", type.outboxes().keySet()),
                                1,
                                PAUSE_NANOS,
                                failure));
            }
        }
    }
}
