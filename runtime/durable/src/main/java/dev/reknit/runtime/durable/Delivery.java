package dev.reknit.runtime.durable;

import dev.reknit.FaultToleranceException;
import dev.reknit.LockTimeoutException;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.event.StoreCode;
import dev.reknit.runtime.event.StoreEvent;
import dev.reknit.runtime.time.Daemons;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Delivers the messages of one {@link Outbox}, one after the other: waits until all that the object did is safe, gives the message to the handler, and
 * writes that down as a {@link Delivered} call. The object is held as long as there are messages. Safe for use by several threads.
 */
final class Delivery<T> {
    private static final long IDLE_SECONDS = 1;
    private static final long LONGEST_WAIT_SECONDS = 30;
    private static final long UNSETTLED_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long FIRST_DELAY_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long LONGEST_DELAY_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final Outbox<T> outbox;
    private final DurableObject owner;
    private final WeakReference<Object> self;
    private final String field;
    private final Environment environment;
    private final ThreadPoolExecutor thread;

    /** Whether the thread is to look for messages: one that is added while it finds none is not forgotten. */
    private final AtomicBoolean due = new AtomicBoolean();

    private volatile @Nullable Thread worker;

    /** How often the next message was tried in vain. For the thread alone. */
    private int failures;

    Delivery(Outbox<T> outbox, DurableObject owner, Object self, String field) {
        this.outbox = outbox;
        this.owner = owner;
        this.self = new WeakReference<>(self);
        this.field = field;
        this.environment = owner.store().environment();
        this.thread = new ThreadPoolExecutor(
                1, 1, IDLE_SECONDS, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), task -> thread(self, task));
        thread.allowCoreThreadTimeOut(true);
    }

    /** Those of the outboxes of an object; none unless it has its state and is still in use. */
    static List<Delivery<?>> of(DurableObject owner) {
        Object object = owner.object();
        List<Delivery<?>> all = new ArrayList<>();
        if (object != null && owner.state() == DurableObject.State.READY) {
            for (String each : owner.type().outboxes().keySet()) {
                Delivery<?> delivery = owner.type().outbox(object, each).delivery();
                if (delivery != null) {
                    all.add(delivery);
                }
            }
        }
        return all;
    }

    private Thread thread(Object object, Runnable task) {
        Thread created = Daemons.create("reknit-outbox " + owner + "." + field, task);
        created.setContextClassLoader(object.getClass().getClassLoader()); // The handler is the application's.
        return created;
    }

    /** There may be messages. */
    void begin() {
        Object object = self.get();
        if (object != null && !due.getAndSet(true)) {
            thread.execute(() -> run(object));
        }
    }

    /** Returns when all messages are delivered, the handler has thrown, or it has taken too long. An interrupt ends the waiting, and is kept. */
    void await() {
        if (outbox.size() == 0 || Thread.currentThread() == worker) {
            return;
        }
        try {
            Object unused = thread.submit(() -> {}).get(LONGEST_WAIT_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException kept) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException late) {
            // What is left is told.
        }
    }

    /** The object was released: warns of messages that are left. */
    void tellLeft() {
        int left = outbox.size();
        if (left > 0) {
            owner.store().report(StoreCode.OUTBOX_NOT_DRAINED, owner, field, left);
        }
    }

    private void run(Object object) {
        worker = Thread.currentThread();
        if (environment == Environment.system()) {
            deliverAll(object);
            return;
        }
        try (Environment.Binding here = environment.bind()) {
            deliverAll(object);
        }
    }

    private void deliverAll(Object object) {
        due.set(false);
        try {
            for (T next = next(); next != null; next = next()) {
                if (!deliver(next)) {
                    return;
                }
                noteDelivered(object);
            }
        } catch (FaultToleranceException | IllegalStateException closed) {
            // Nothing can be written any more, and that is told by others. What is left is delivered by the next
            // process.
            return;
        }
    }

    /** Nothing waits for this thread, so it has time to wait for atomic methods that take long: a message whose delivery is not noted is delivered again. */
    private void noteDelivered(Object object) {
        while (true) {
            try {
                Delivered.write(object, field);
                return;
            } catch (LockTimeoutException held) {
                // Waits anew.
            }
        }
    }

    /** The next message, of a call that is safe and cannot be taken back any more; null if there is none. */
    private @Nullable T next() {
        long position;
        T next;
        if (!owner.lock().await()) {
            var unused = environment.scheduler().schedule(UNSETTLED_NANOS, this::begin);
            return null;
        }
        try {
            next = owner.state() == DurableObject.State.READY ? outbox.next() : null;
            position = owner.journal().last();
            if (next != null && !owner.isSettled()) {
                var unused = environment.scheduler().schedule(UNSETTLED_NANOS, this::begin);
                return null;
            }
        } finally {
            owner.lock().unlock();
        }
        if (next != null) {
            owner.store().store().awaitDurable(position);
        }
        return next;
    }

    private boolean deliver(T message) {
        try {
            outbox.handler().deliver(message);
            failures = 0;
            return true;
        } catch (Throwable failure) {
            long delay = Math.min(LONGEST_DELAY_NANOS, FIRST_DELAY_NANOS << Math.min(failures, 10));
            failures++;
            environment.publish(new StoreEvent.Undelivered(
                    owner.toString(), owner.store().toString(), field, failures, delay, failure));
            var unused = environment.scheduler().schedule(delay, this::begin);
            return false;
        }
    }
}
