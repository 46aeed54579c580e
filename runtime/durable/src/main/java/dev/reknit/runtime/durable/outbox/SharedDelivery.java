package dev.reknit.runtime.durable.outbox;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.reknit.FaultToleranceException;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.context.ObjectContext;
import dev.reknit.runtime.event.StoreCode;
import dev.reknit.runtime.event.StoreEvent;
import dev.reknit.runtime.time.Daemons;
import java.lang.ref.WeakReference;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Delivers the messages of one outbox of a shared object. The delivery schedule is kept in the database, so any process
 * may deliver, and loading or calling the object neither starts nor delays an attempt. The handler runs without any
 * lock, while this process holds a claim on the message. If the claim is lost meanwhile, the attempt is not recorded.
 * Thread-safe.
 *
 * <p>Three events request a scan: {@link #begin}, {@link #resume} when the store lists the object as due, and the timer
 * after a failed attempt. Each leaves its request in the guarded fields, and starts the single worker thread if there
 * is none. The worker takes and clears these fields, and repeats three steps until it gets no claim:
 *
 * <ol>
 *   <li>Claim the next message in the database.
 *   <li>Call the handler.
 *   <li>Commit the outcome: a delivery, a failure with its backoff, or a dead letter after the last attempt.
 * </ol>
 *
 * <p>The worker then ends, unless another scan was requested meanwhile. It never waits for a backoff.
 */
public final class SharedDelivery<T> {
    /** Bounds the threads that the search for due messages starts. */
    private static final int MAX_WORKERS_FOR_RESUME = 1_000;

    /** The number of worker threads of all outboxes. */
    private static final AtomicInteger RUNNING = new AtomicInteger();

    private final Messages<T> outbox;
    private final SharedOutboxes owner;
    private final String field;
    private final String name;
    private final String store;
    private final Environment environment;

    /** Whether to scan for messages again. */
    @GuardedBy("this")
    private boolean scanRequested;

    /** Whether the store has listed the object as having a due message. The listing may be wrong. */
    @GuardedBy("this")
    private boolean isListed;

    /**
     * The failure count for which this process has waited out the backoff; -1 if there is none. The next claim passes
     * it to the store, since another process may have failed again and begun a new backoff.
     */
    @GuardedBy("this")
    private int awaitedFailures = -1;

    @GuardedBy("this")
    private @Nullable Thread worker;

    /** The task that records the last attempt; null if nothing remains to be recorded. Confined to the worker. */
    private @Nullable Runnable unrecorded;

    /** The outbox. Reading and recording need the object's lock. */
    public interface Messages<T> {
        @Nullable
        T next();

        void deliver(T message) throws Exception;

        int failedAttempts();

        int maxAttempts();

        long backoffNanos(int failures);

        void recordDelivery();

        void recordFailure();

        void recordDeadLetter(String id, Throwable failure);
    }

    public SharedDelivery(Messages<T> outbox, SharedOutboxes owner, ObjectContext context, String field) {
        this.outbox = outbox;
        this.owner = owner;
        this.field = field;
        this.name = context.toString();
        this.store = context.store().toString();
        this.environment = context.store().environment();
    }

    /** Delivers the messages that are due. */
    public synchronized void begin() {
        scanRequested = true;
        if (worker == null) {
            Thread created = Daemons.create("reknit-outbox " + name + "." + field, this::run);
            // Use the application's class loader, because the handler is application code.
            created.setContextClassLoader(owner.object().getClass().getClassLoader());
            created.start();
            worker = created;
            RUNNING.incrementAndGet();
        }
    }

    /**
     * As {@link #begin}, for an object that the store has listed as due. If no thread is available, the store lists the
     * object again later.
     */
    public synchronized void resume() {
        if (worker == null && RUNNING.get() < MAX_WORKERS_FOR_RESUME) {
            isListed = true;
            begin();
        }
    }

    private synchronized void backoffElapsed(int failures) {
        awaitedFailures = failures;
        begin();
    }

    /** Waits for the running deliveries. An interrupt ends the wait, and is preserved. */
    public void await(long millis) {
        Thread running;
        synchronized (this) {
            running = worker;
        }
        try {
            if (running != null && running != Thread.currentThread()) {
                running.join(millis);
            }
        } catch (InterruptedException kept) {
            Thread.currentThread().interrupt();
        }
    }

    public <R> R read(Supplier<R> read) {
        return owner.readCommitted(read);
    }

    private void run() {
        boolean hasEnded = false;
        try (Environment.Binding here = environment.bind()) {
            while (!hasEnded) {
                deliverDue();
                hasEnded = endUnlessScanRequested();
            }
        } catch (FaultToleranceException | IllegalStateException unavailable) {
            // The store will list the outbox as due again, so this process or another one retries the delivery.
        } finally {
            if (!hasEnded) {
                end();
            }
        }
    }

    private synchronized boolean endUnlessScanRequested() {
        if (!scanRequested) {
            end();
        }
        return !scanRequested;
    }

    private synchronized void end() {
        worker = null;
        RUNNING.decrementAndGet();
    }

    private void deliverDue() {
        boolean wasListed;
        int awaited;
        synchronized (this) {
            scanRequested = false;
            wasListed = isListed;
            awaited = awaitedFailures;
            isListed = false;
            awaitedFailures = -1;
        }
        recordLastAttempt();
        SharedOutboxes.Turn claim = owner.claim(field, awaited);
        // The store's list of pending outboxes may be outdated: correct it from the object's state, and try again.
        if (claim == null && wasListed) {
            owner.relistOutboxes();
            claim = owner.claim(field, awaited);
        }
        while (claim != null) {
            T message = owner.readCommitted(outbox::next);
            if (message == null || owner.isClosed()) {
                owner.relistOutboxes();
                return;
            }
            unrecorded = attempt(claim, message);
            recordLastAttempt();
            claim = owner.claim(field, /* awaitedFailures= */ -1);
        }
    }

    /**
     * Records the last attempt. An unrecorded delivery would be repeated, so if recording fails, the recording task is
     * kept for the next run.
     */
    private void recordLastAttempt() {
        if (unrecorded != null) {
            unrecorded.run();
            unrecorded = null;
        }
    }

    /** Calls the handler, and returns the task that records the outcome. */
    private Runnable attempt(SharedOutboxes.Turn claim, T message) {
        try {
            outbox.deliver(message);
            return () -> claim.attempted(/* failures= */ 0, /* delayNanos= */ 0, outbox::recordDelivery);
        } catch (Throwable failure) {
            return () -> {
                Runnable afterCommit = owner.locked(() -> recordFailedAttempt(claim, failure));
                afterCommit.run();
            };
        }
    }

    /**
     * Records a failed attempt with the row locked, and returns the task that follows the commit. If the claim is out
     * of date, nothing is recorded, and the task does nothing.
     */
    private Runnable recordFailedAttempt(SharedOutboxes.Turn claim, Throwable failure) {
        int attempts = Math.max(claim.failures(), outbox.failedAttempts()) + 1;
        if (attempts >= outbox.maxAttempts()) {
            String id = UUID.randomUUID().toString();
            if (!claim.attempted(/* failures= */ 0, /* delayNanos= */ 0, () -> outbox.recordDeadLetter(id, failure))) {
                return () -> {};
            }
            return () ->
                    environment.publish(StoreCode.OUTBOX_DEAD_LETTER.at(store, name, field, id, attempts, failure));
        }
        long delay = outbox.backoffNanos(attempts);
        if (!claim.attempted(attempts, delay, outbox::recordFailure)) {
            return () -> {};
        }
        return () -> {
            var _ = environment.scheduler().schedule(delay, retry(new WeakReference<>(this), attempts));
            environment.publish(new StoreEvent.Undelivered(name, store, field, attempts, delay, failure));
        };
    }

    /**
     * Returns the task for a retry timer. The timer does not keep the object in memory, since the store lists the
     * object when a delivery is due.
     */
    private static Runnable retry(WeakReference<SharedDelivery<?>> delivery, int failures) {
        return () -> {
            SharedDelivery<?> alive = delivery.get();
            if (alive != null) {
                alive.backoffElapsed(failures);
            }
        };
    }
}
