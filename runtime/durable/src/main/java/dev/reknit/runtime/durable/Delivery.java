package dev.reknit.runtime.durable;

import dev.reknit.FaultToleranceException;
import dev.reknit.LockTimeoutException;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.context.ObjectContext;
import dev.reknit.runtime.durable.context.ObjectState;
import dev.reknit.runtime.durable.lifecycle.DurableObject;
import dev.reknit.runtime.durable.outbox.OutboxFields;
import dev.reknit.runtime.durable.outbox.SharedDelivery;
import dev.reknit.runtime.durable.outbox.SharedOutboxes;
import dev.reknit.runtime.event.StoreCode;
import dev.reknit.runtime.event.StoreEvent;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.runtime.time.Daemons;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Delivers the messages of one {@link Outbox} in order: waits until the object's changes are durable, calls the
 * handler, and records the outcome as a {@link Delivered} call. Keeps the object reachable while messages wait.
 * Thread-safe.
 *
 * <p>{@link #begin} is called when the outbox is opened with messages, and after each call that adds one. The delivery
 * thread then works until the outbox is empty or the handler throws. After a failure it pauses, and a timer calls
 * {@code begin} again; at the attempt limit, the message becomes a dead letter instead. A message stays in the outbox
 * until its outcome is recorded, so a crash can repeat a delivery, but cannot lose one.
 *
 * <p>For an object of a shared store, a {@link SharedDelivery} does this work instead, through {@link Queued}.
 *
 * @hidden Internal; not part of the API.
 */
public final class Delivery<T> {
    private static final long IDLE_MILLIS = 1_000;

    /**
     * The idle time of the delivery thread of a keyed object. It is short because thousands of objects may pass through
     * a process within the normal idle time.
     */
    private static final long KEYED_IDLE_MILLIS = 5;

    private static final long LONGEST_WAIT_SECONDS = 30;
    private static final long BUSY_RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long FIRST_DELAY_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long LONGEST_DELAY_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final Outbox<T> outbox;
    private final ObjectContext owner;
    private final Object self;
    private final String field;
    private final Environment environment;
    private final ThreadPoolExecutor executor;

    /** The delegate that does the work if the object is shared; null otherwise. It survives reloads of the object. */
    private final @Nullable SharedDelivery<T> shared;

    /**
     * Whether the thread must scan for messages again. Ensures that a message added during an empty scan is not missed.
     */
    private final AtomicBoolean scanQueued = new AtomicBoolean();

    /** The latest delivery thread, which must not {@link #await} itself if the handler causes a wait. */
    private volatile @Nullable Thread worker;

    /** Whether a timer will resume delivery. New messages do not shorten the delay. */
    private volatile boolean paused;

    /** Set when the store begins to close. The next object with this key delivers the remaining messages. */
    private volatile boolean stopped;

    /** The failed attempts of the next message. Confined to the delivery thread. */
    private int failures;

    Delivery(Outbox<T> outbox, ObjectContext owner, Object self, String field) {
        this.outbox = outbox;
        this.owner = owner;
        this.self = self;
        this.field = field;
        this.failures = outbox.failedAttempts();
        this.environment = owner.store().environment();
        long idleMillis = owner.identity().key() != null ? KEYED_IDLE_MILLIS : IDLE_MILLIS;
        this.executor = new ThreadPoolExecutor(
                1, 1, idleMillis, TimeUnit.MILLISECONDS, new LinkedBlockingQueue<>(), task -> newThread(self, task));
        executor.allowCoreThreadTimeOut(true);
        Daemons.replaceThreads(executor);
        Delivery<T> earlier = outbox.delivery();
        if (!(owner.lock().crossProcessLock() instanceof SharedOutboxes object)) {
            this.shared = null; // The object is not in a shared store.
        } else if (earlier != null && earlier.shared != null) {
            this.shared = earlier.shared; // The object was reloaded.
        } else {
            this.shared = new SharedDelivery<>(new Queued<>(outbox, self, field), object, owner, field);
        }
    }

    /** Returns the deliveries of an object's outboxes; none unless the object is ready. */
    public static List<Delivery<?>> of(DurableObject owner) {
        return owner.context().isReady() ? opened(owner.context()) : List.of();
    }

    /** As {@link #of}, in any state of the object. */
    public static List<Delivery<?>> opened(ObjectContext owner) {
        Object object = owner.object();
        List<Delivery<?>> all = new ArrayList<>();
        if (object != null) {
            OutboxFields.of(owner.type()).forEach(object, (outbox, field) -> {
                Delivery<?> delivery = outbox.delivery();
                if (delivery != null) {
                    all.add(delivery);
                }
            });
        }
        return all;
    }

    private Thread newThread(Object object, Runnable task) {
        Thread created = Daemons.create("reknit-outbox " + owner + "." + field, task);
        // The handler is application code, so it needs the application's class loader.
        created.setContextClassLoader(object.getClass().getClassLoader());
        return created;
    }

    /** Starts delivering, unless a delay is running. */
    public void begin() {
        if (shared != null) {
            shared.begin();
        } else if (!paused && !scanQueued.getAndSet(true)) {
            try {
                executor.execute(Daemons.supervised(this::run));
            } catch (Error notStarted) {
                scanQueued.set(false);
                throw notStarted;
            }
        }
    }

    /**
     * Delivers the due messages of a shared object. For any other object, delivery starts when the object is loaded.
     */
    public void resume() {
        if (shared != null) {
            shared.resume();
        }
    }

    /** Reads the state of the outbox under the lock of its object. */
    <R> R locked(Supplier<R> read) {
        if (shared != null) {
            return shared.read(read);
        }
        owner.lock().lock();
        try {
            return read.get();
        } finally {
            owner.lock().unlock();
        }
    }

    /** Retries or drops a dead letter; false if there is none with this id. */
    boolean resolve(String id, boolean retries) {
        return retries ? Delivered.retried(self, field, id) : Delivered.dropped(self, field, id);
    }

    /**
     * Waits until all messages are delivered, the handler has thrown, or the time limit has passed. An interrupt ends
     * the wait, and the interrupt flag is preserved.
     */
    public void await() {
        if (shared != null) {
            shared.await(TimeUnit.SECONDS.toMillis(LONGEST_WAIT_SECONDS));
            return;
        }
        awaitWorker(TimeUnit.SECONDS.toNanos(LONGEST_WAIT_SECONDS));
    }

    /** Begins no further delivery, and waits for a running one until a value of {@link System#nanoTime}. */
    public void stop(long deadlineNanos) {
        stopped = true;
        if (executor.getActiveCount() > 0) {
            awaitWorker(deadlineNanos - System.nanoTime());
        }
    }

    private void awaitWorker(long nanos) {
        if (outbox.size() == 0 || Thread.currentThread() == worker) {
            return;
        }
        try {
            // The executor has one thread, so an empty task ends after the deliveries before it.
            Object _ = executor.submit(() -> {}).get(nanos, TimeUnit.NANOSECONDS);
        } catch (InterruptedException kept) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException late) {
            // The method tellLeft reports any messages that remain undelivered.
        }
    }

    /** Warns about undelivered messages after the object was released. */
    public void tellLeft() {
        int left = outbox.size();
        if (left > 0) {
            owner.store().report(StoreCode.OUTBOX_NOT_DRAINED, owner, field, left);
        }
    }

    // ---- on the delivery thread

    private void run() {
        worker = Thread.currentThread();
        if (environment == Environment.system()) {
            deliverAll();
            return;
        }
        try (Environment.Binding here = environment.bind()) {
            deliverAll();
        }
    }

    private void deliverAll() {
        scanQueued.set(false);
        try {
            while (deliverNext()) {}
        } catch (StoreException unavailable) {
            if (owner.store().storage().failure() == null) { // An outage may end, whereas a failure is final.
                pause(FIRST_DELAY_NANOS);
            }
        } catch (FaultToleranceException | IllegalStateException closed) {
            // The next object with this key delivers the rest.
        }
    }

    private boolean deliverNext() {
        T next = awaitNextDurable();
        if (next != null) {
            deliver(next);
        }
        return next != null;
    }

    /** Returns the next message once the call that added it is committed and durable; null if no message is due. */
    private @Nullable T awaitNextDurable() {
        if (paused || stopped || owner.store().isClosed()) {
            return null;
        }
        long position;
        T next;
        if (!owner.lock().await()) { // Acquires the lock, unless a transaction holds it for too long.
            retrySoon();
            return null;
        }
        try {
            next = owner.state() == ObjectState.READY ? outbox.next() : null;
            position = owner.journal().last();
            if (next != null && !owner.isSettled()) { // An enclosing call may still roll the message back.
                retrySoon();
                return null;
            }
        } finally {
            owner.lock().unlock();
        }
        if (next != null) {
            owner.store().storage().checkAvailable();
            owner.store().storage().awaitDurable(position);
        }
        return next;
    }

    private void retrySoon() {
        var _ = Daemons.schedule(environment.scheduler(), BUSY_RETRY_NANOS, this::begin);
    }

    private void deliver(T message) {
        try {
            outbox.deliver(message, self.getClass().getClassLoader());
        } catch (Throwable failure) {
            if (!owner.store().isClosed()) { // Otherwise the close may have caused the failure.
                handleFailure(failure);
            }
            return;
        }
        failures = 0;
        record(() -> Delivered.delivered(self, field));
    }

    private void handleFailure(Throwable failure) {
        int attempts = ++failures;
        if (attempts >= outbox.maxAttempts()) {
            String id = UUID.randomUUID().toString();
            String reason = describe(failure);
            failures = 0;
            record(() -> Delivered.dead(self, field, id, reason));
            owner.store().report(StoreCode.OUTBOX_DEAD_LETTER, owner, field, id, attempts, failure);
            return;
        }
        if (outbox.hasAttemptLimit()) { // Only a limit needs a count that survives a restart.
            record(() -> Delivered.failed(self, field));
        }
        long delay = backoffNanos(attempts);
        pause(delay);
        environment.publish(new StoreEvent.Undelivered(
                owner.toString(), owner.store().toString(), field, attempts, delay, failure));
    }

    /**
     * Records the outcome of a delivery. Keeps waiting for the object's lock during long atomic calls, because a
     * delivery that is not recorded would be repeated.
     */
    private void record(Runnable outcome) {
        while (true) {
            try {
                outcome.run();
                return;
            } catch (LockTimeoutException held) {
                // Keep waiting.
            }
        }
    }

    private void pause(long nanos) {
        paused = true;
        try {
            var _ = Daemons.schedule(environment.scheduler(), nanos, () -> {
                paused = false;
                begin();
            });
        } catch (Error unscheduled) {
            paused = false;
            throw unscheduled;
        }
    }

    private static long backoffNanos(int failures) {
        return Math.min(LONGEST_DELAY_NANOS, FIRST_DELAY_NANOS << Math.min(failures - 1, 10));
    }

    /** Returns the text of a failure for a dead letter. */
    private static String describe(Throwable failure) {
        try {
            return String.format("%.1000s", failure);
        } catch (RuntimeException | StackOverflowError unprintable) {
            return failure.getClass().getName(); // Throwing would repeat the last attempt without end.
        }
    }

    /** An outbox as a {@link SharedDelivery} sees it. */
    private record Queued<T>(Outbox<T> outbox, Object self, String field) implements SharedDelivery.Messages<T> {
        @Override
        public @Nullable T next() {
            return outbox.next();
        }

        @Override
        public void deliver(T message) throws Exception {
            outbox.deliver(message, self.getClass().getClassLoader());
        }

        @Override
        public int failedAttempts() {
            return outbox.failedAttempts();
        }

        @Override
        public int maxAttempts() {
            return outbox.maxAttempts();
        }

        @Override
        public long backoffNanos(int failures) {
            return Delivery.backoffNanos(failures);
        }

        @Override
        public void recordDelivery() {
            Delivered.delivered(self, field);
        }

        @Override
        public void recordFailure() {
            if (outbox.hasAttemptLimit()) {
                Delivered.failed(self, field);
            }
        }

        @Override
        public void recordDeadLetter(String id, Throwable failure) {
            Delivered.dead(self, field, id, describe(failure));
        }
    }
}
