package dev.reknit.runtime.durable;

import dev.reknit.Ephemeral;
import dev.reknit.RefusedCallException;
import dev.reknit.runtime.context.Contexts;
import dev.reknit.runtime.context.Tenants;
import dev.reknit.runtime.durable.lifecycle.DurableObject;
import dev.reknit.runtime.encoding.types.Saveable;
import dev.reknit.runtime.encoding.types.StateReader;
import dev.reknit.runtime.encoding.types.StateWriter;
import dev.reknit.runtime.journal.commands.JournalOwner;
import dev.reknit.runtime.state.InstanceLock;
import dev.reknit.runtime.state.Marked;
import dev.reknit.runtime.state.Tracked;
import dev.reknit.runtime.state.UndoLog;
import dev.reknit.runtime.state.collections.TrackedArrayDeque;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * A transactional outbox: messages that a {@link dev.reknit.Journaled} or {@link dev.reknit.Atomic} call adds are
 * delivered once the call is durable, in order and at least once, by a background thread.
 *
 * <pre>{@code
 * @Checkpointed
 * class Shop {
 *     private final List<Order> orders = new ArrayList<>();
 *     private final Outbox<Mail> mails;
 *
 *     Shop(Mailer mailer) { mails = new Outbox<>(mailer::send); }
 *
 *     @Journaled
 *     void place(Order order) {
 *         orders.add(order);
 *         mails.add(new Mail(order));     // sent when the order is durable; not if this call throws
 *     }
 * }
 * }</pre>
 *
 * <p>Keep an outbox in a final field of a durable object. A message is delivered when the handler returns. If the
 * handler throws, it is retried after 1, 2, 4, and at most 60 seconds, and later messages wait. With an
 * {@linkplain #Outbox(Handler, int) attempt limit}, a message that keeps failing becomes a {@link DeadLetter}.
 *
 * <p>If the process or the store fails before a delivery is recorded, that message is delivered again. Give messages an
 * id if the receiver has to deduplicate them.
 *
 * <p>Messages and dead letters are part of the object's state. The handler runs without the object's lock, and may call
 * the object. It has the {@linkplain dev.reknit.Tenant tenant} of the call that has added the message. Thread-safe.
 *
 * @param <T> the messages
 */
public final class Outbox<T> implements Tracked, Saveable, Marked {
    // This class is not woven, so it declares by hand the reknit$ members that the weaver would add.
    private static final String reknit$copied = "";
    private static final String reknit$state = "dev.reknit.runtime.durable.Outbox\n=messages Ljava/util/Queue;\n"
            + "=deadLetters Ljava/util/Queue;\n=failedAttempts Ljava/util/Queue;\n";
    private static final int UNLIMITED = Integer.MAX_VALUE;

    // A message in these queues is a T, or a TenantMessage with one.
    private final Queue<T> messages;
    private final Queue<DeadLetter<T>> deadLetters;

    /**
     * Empty, or the number of failed attempts of the next message. This is a queue because a tracked collection rolls
     * back without weaving, whereas a plain field would not.
     */
    private final Queue<Integer> failedAttempts;

    @Ephemeral
    private final transient int maxAttempts;

    @Ephemeral
    private final transient Handler<? super T> handler;

    private transient volatile @Nullable InstanceLock reknit$lock;
    private transient long reknit$mark;

    /** Null until the object has its saved state. */
    @Ephemeral
    private transient volatile @Nullable Delivery<T> delivery;

    /** Delivers a message. */
    @FunctionalInterface
    public interface Handler<T> {
        /**
         * Delivers one message.
         *
         * @throws Exception if the attempt failed
         */
        void deliver(T message) throws Exception;
    }

    /**
     * A message that has reached the attempt limit.
     *
     * @param id identifies it for {@link Outbox#retry} and {@link Outbox#drop}, also after a restart
     * @param message the undelivered message
     * @param attempts the number of failed attempts
     * @param failure the class and message of the last exception, cut to 1,000 characters
     * @param <T> the type of the message
     */
    public record DeadLetter<T>(String id, T message, int attempts, String failure) {}

    /** Creates an outbox that retries each message until it is delivered. */
    public Outbox(Handler<? super T> handler) {
        this(handler, UNLIMITED);
    }

    /**
     * Creates an outbox that turns a message into a dead letter after a number of failed attempts, and continues with
     * the next message. Attempts are counted across restarts.
     *
     * @param maxAttempts includes the first attempt
     * @throws IllegalArgumentException if {@code maxAttempts} is less than 1
     */
    public Outbox(Handler<? super T> handler, int maxAttempts) {
        if (maxAttempts < 1) {
            throw new IllegalArgumentException(
                    "maxAttempts of an Outbox is " + maxAttempts + "; use 1 or more, or omit it for no limit");
        }
        this.handler = Objects.requireNonNull(handler, "handler");
        this.maxAttempts = maxAttempts;
        this.messages = new TrackedArrayDeque<>();
        this.deadLetters = new TrackedArrayDeque<>();
        this.failedAttempts = new TrackedArrayDeque<>();
    }

    /**
     * Restores a saved outbox. Called by the runtime.
     *
     * @hidden Internal; not part of the API.
     */
    public Outbox(StateReader from) {
        from.constructing(this);
        messages = takeQueue(from);
        deadLetters = takeQueue(from);
        failedAttempts = takeQueue(from);
        maxAttempts = UNLIMITED;
        handler = message -> {
            throw new RefusedCallException(
                    "The outbox has no handler. Make the field final, and let the constructor set it");
        };
    }

    /** Reads a queue of a saved outbox. In store format 3, an outbox has only the queue of its messages. */
    @SuppressWarnings("unchecked") // Written by reknit$saveFinal.
    private static <E> Queue<E> takeQueue(StateReader from) {
        return Objects.requireNonNullElseGet((Queue<E>) from.takeReference(), TrackedArrayDeque::new);
    }

    /**
     * Adds a message, to be delivered once the current call is durable. A rollback of the call removes it.
     *
     * @throws IllegalStateException outside of a journaled or atomic call, or if the outbox is not in a final field of
     *     a durable object
     */
    public void add(T message) {
        Objects.requireNonNull(message, "message");
        add(message, JournalOwner.isInReplay() ? "" : Contexts.storableTenant());
    }

    @SuppressWarnings("unchecked") // Only deliver and deadLetters pass a message on, and both unwrap it.
    private void add(T message, String tenant) {
        UndoLog log = UndoLog.current();
        if (log == null || !(JournalOwner.isInCall() || log.transaction() != null)) {
            throw new RefusedCallException(
                    "An outbox was given " + message.getClass().getName()
                            + " outside of a journaled call, where a crash could lose it. Call add in a method that is @Journaled, of a woven"
                            + " class that is @Checkpointed");
        }
        Delivery<T> opened = delivery;
        if (opened != null) {
            log.afterwards(opened::begin);
        } else if (!JournalOwner.isInReplay()) {
            throw new RefusedCallException(
                    "An outbox was given " + message.getClass().getName()
                            + ", but is not in a final field of a durable object, so the message would never be"
                            + " delivered. Declare it there");
        }
        messages.add(tenant.isEmpty() ? message : (T) TenantMessage.of(message, tenant, log));
    }

    /** Returns the number of messages that wait for delivery, without dead letters. For monitoring. */
    public int size() {
        return messages.size();
    }

    /** Returns a snapshot of the dead letters, oldest first. Waits for a running call on the durable object. */
    public List<DeadLetter<T>> deadLetters() {
        Delivery<T> opened = delivery;
        List<DeadLetter<T>> stored =
                opened == null ? List.copyOf(deadLetters) : opened.locked(() -> List.copyOf(deadLetters));
        return stored.stream()
                .map(each -> new DeadLetter<>(each.id, unwrap(each.message), each.attempts, each.failure))
                .toList();
    }

    @SuppressWarnings("unchecked") // The method add has wrapped a T.
    private T unwrap(T stored) {
        return stored instanceof TenantMessage wrapped ? (T) wrapped.message() : stored;
    }

    /**
     * Moves a dead letter to the end of the queue, with a new attempt count. This is a journaled call on the durable
     * object, or part of the current call.
     *
     * @return false if no dead letter has this id
     * @throws IllegalStateException if the object is released, or is still being constructed
     */
    public boolean retry(String id) {
        return resolveDurably(id, /* retries= */ true);
    }

    /**
     * Deletes a dead letter. This is a journaled call on the durable object, or part of the current call.
     *
     * @return false if no dead letter has this id
     * @throws IllegalStateException if the object is released, or is still being constructed
     */
    public boolean drop(String id) {
        return resolveDurably(id, /* retries= */ false);
    }

    private boolean resolveDurably(String id, boolean retries) {
        Objects.requireNonNull(id, "id");
        Delivery<T> opened = delivery;
        if (opened != null) {
            return opened.resolve(id, retries);
        }
        // A replay of the journal precedes open, so it changes the queues directly.
        if (!JournalOwner.isInReplay()) {
            throw new RefusedCallException("Dead letter " + id + " cannot be changed: the outbox is not open."
                    + " Keep it in a final field of a durable object, and call it after that is constructed");
        }
        return resolve(id, retries);
    }

    /** Returns the next message, or null. This method and those below need the object's lock. */
    @Nullable
    T next() {
        return messages.peek();
    }

    /**
     * Returns the queues that make up this outbox's state, for a restore that must leave the outbox unchanged.
     *
     * @hidden Internal; not part of the API.
     */
    public List<Queue<?>> queues() {
        return List.of(messages, deadLetters, failedAttempts);
    }

    /** Removes the next message; false if there is none. */
    boolean removeNext() {
        if (!failedAttempts.isEmpty()) {
            failedAttempts.remove();
        }
        return messages.poll() != null;
    }

    int failedAttempts() {
        return Objects.requireNonNullElse(failedAttempts.peek(), 0);
    }

    boolean countFailure() {
        return failedAttempts.add(failedAttempts.isEmpty() ? 1 : failedAttempts.remove() + 1);
    }

    boolean moveToDeadLetters(String id, String failure) {
        deadLetters.add(new DeadLetter<>(id, messages.element(), failedAttempts() + 1, failure));
        return removeNext();
    }

    /** Removes a dead letter, and queues its message again if {@code retries}. False if the id is unknown. */
    boolean resolve(String id, boolean retries) {
        for (Iterator<DeadLetter<T>> all = deadLetters.iterator(); all.hasNext(); ) {
            DeadLetter<T> each = all.next();
            if (each.id().equals(id)) {
                all.remove();
                if (retries) {
                    add(each.message(), /* tenant= */ ""); // The message has its own.
                }
                return true;
            }
        }
        return false;
    }

    boolean hasAttemptLimit() {
        return maxAttempts != UNLIMITED;
    }

    int maxAttempts() {
        return maxAttempts;
    }

    /** Passes a message of {@link #next} to the handler, with its tenant. */
    void deliver(T stored, @Nullable ClassLoader loader) throws Exception {
        if (!(stored instanceof TenantMessage wrapped)) {
            handler.deliver(stored);
            return;
        }
        Tenants.initialize(wrapped.declaringClass(), loader);
        boolean _ = Tenants.call(wrapped.tenant(), () -> {
            handler.deliver(unwrap(stored));
            return true;
        });
    }

    /** Returns the delivery; null unless this outbox was opened. */
    @Nullable
    Delivery<T> delivery() {
        return delivery;
    }

    /**
     * Starts delivery, after the object has been recovered.
     *
     * @hidden Internal; not part of the API.
     */
    public void open(DurableObject owner, Object self, String field) {
        Delivery<T> opened = new Delivery<>(this, owner.context(), self, field);
        delivery = opened;
        if (!messages.isEmpty() && !owner.context().isMovable()) {
            opened.begin();
        }
    }

    // ---- The members that the weaver would add

    /** @hidden Internal; not part of the API. */
    @Override
    public void reknit$undo(int level, long stamp, UndoLog log) {}

    /** @hidden Internal; not part of the API. */
    @Override
    public void reknit$reach(UndoLog log) {}

    /** @hidden Internal; not part of the API. */
    @Override
    public @Nullable InstanceLock reknit$lock() {
        return reknit$lock;
    }

    /** @hidden Internal; not part of the API. */
    @Override
    public void reknit$lock(@Nullable InstanceLock lock) {
        reknit$lock = lock;
    }

    /** @hidden Internal; not part of the API. */
    @Override
    public long reknit$mark() {
        return reknit$mark;
    }

    /** @hidden Internal; not part of the API. */
    @Override
    public void reknit$mark(long mark) {
        reknit$mark = mark;
    }

    /** @hidden Internal; not part of the API. */
    @Override
    public void reknit$saveFinal(StateWriter to) {
        queues().forEach(to::putReference);
    }

    /** @hidden Internal; not part of the API. */
    @Override
    public void reknit$save(StateWriter to) {}

    /** @hidden Internal; not part of the API. */
    @Override
    public void reknit$load(StateReader from) {}

    /** @hidden Internal; not part of the API. */
    @Override
    public void reknit$refill(StateReader from) {
        queues().forEach(from::refill);
    }
}
