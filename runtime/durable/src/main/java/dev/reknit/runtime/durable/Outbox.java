package dev.reknit.runtime.durable;

import dev.reknit.Ephemeral;
import dev.reknit.RefusedCallException;
import dev.reknit.runtime.encoding.Saveable;
import dev.reknit.runtime.encoding.StateReader;
import dev.reknit.runtime.encoding.StateWriter;
import dev.reknit.runtime.journal.JournalOwner;
import dev.reknit.runtime.state.InstanceLock;
import dev.reknit.runtime.state.Marked;
import dev.reknit.runtime.state.Tracked;
import dev.reknit.runtime.state.UndoLog;
import dev.reknit.runtime.state.collections.TrackedArrayDeque;
import java.util.Objects;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * What a durable object has to tell the world: mails, messages, calls of other systems. What a {@link dev.reknit.Journaled} call adds is
 * delivered once the call is safe, in order, by a thread of the outbox's own; after a crash, too, until it was done.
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
 *         mails.add(new Mail(order));     // sent when the order is safe; not if this call throws
 *     }
 * }
 * }</pre>
 *
 * <p>An outbox is in a final field of the durable object, whose constructor gives it its handler. A message is delivered when the handler
 * returns. If it throws, that is told ({@link dev.reknit.runtime.event.StoreEvent.Undelivered}), and it is given the message again after a second,
 * then after two, four and so on, up to a minute; those behind it wait. If the process goes down between the handler's end and the note of it in the
 * log, the next process delivers that one message again: never less than once. Where twice does harm, give the message a {@code UUID.randomUUID()} by
 * which its receiver knows it. Calls that recovery makes again send nothing again.
 *
 * <p>Messages are a part of the object's state, made of what state may be made of. The handler is called without the object's lock, and may call
 * the object. Safe for use by several threads.
 *
 * @param <T> the messages
 */
public final class Outbox<T> implements Tracked, Saveable, Marked {
    private static final String reknit$copied = "";
    private static final String reknit$state = "dev.reknit.runtime.durable.Outbox\n=messages Ljava/util/Queue;\n";

    private final Queue<T> messages;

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
         * Does what the message is for.
         *
         * @throws Exception if that did not work; it will be tried again
         */
        void deliver(T message) throws Exception;
    }

    /** Creates an empty one. */
    public Outbox(Handler<? super T> handler) {
        this.handler = Objects.requireNonNull(handler, "handler");
        this.messages = new TrackedArrayDeque<>();
    }

    /**
     * Makes one of a saved state. Called by the runtime.
     *
     * @hidden Internal; not part of the API.
     */
    @SuppressWarnings("unchecked") // It was one when it was saved.
    public Outbox(StateReader from) {
        from.constructing(this);
        messages = (Queue<T>) Objects.requireNonNull(from.takeReference());
        handler = message -> {
            throw new RefusedCallException(
                    "The outbox has no handler. Make the field final, and let the constructor set it");
        };
    }

    /**
     * Has a message delivered once the journaled call that this is a part of is safe. If the call throws, there is no message.
     *
     * @throws IllegalStateException if it is not called by a journaled call on the durable object that has the outbox in a final field
     */
    public void add(T message) {
        Objects.requireNonNull(message, "message");
        UndoLog log = UndoLog.current();
        if (log == null || !(JournalOwner.isInCall() || log.unit() != null)) {
            throw new RefusedCallException(
                    "An outbox was given " + message.getClass().getName()
                            + " outside of a journaled call, where a crash could lose it. Call add in a method that is @Journaled, of a woven"
                            + " class that is @Checkpointed");
        }
        Delivery<T> known = delivery;
        if (known != null) {
            log.afterwards(known::begin);
        } else if (!JournalOwner.isInReplay()) {
            throw new RefusedCallException(
                    "An outbox was given " + message.getClass().getName()
                            + ", and is in no final field of a durable object, so nobody would deliver it. Declare it there");
        }
        messages.add(message);
    }

    /** How many messages are not delivered yet. Of use to those who watch the program; what a journaled call does must not depend on it. */
    public int size() {
        return messages.size();
    }

    /** The next message; null if there is none. For whoever has the object's lock, as below. */
    @Nullable
    T next() {
        return messages.peek();
    }

    /** Those that are not delivered yet. */
    Queue<T> messages() {
        return messages;
    }

    /** The next message was delivered. */
    void delivered() {
        messages.poll();
    }

    Handler<? super T> handler() {
        return handler;
    }

    /** Null unless it was opened. */
    @Nullable
    Delivery<T> delivery() {
        return delivery;
    }

    /** The object has its saved state: what is there is delivered from now on. */
    void open(DurableObject owner, Object self, String field) {
        Delivery<T> opened = new Delivery<>(this, owner, self, field);
        delivery = opened;
        if (!messages.isEmpty()) {
            opened.begin();
        }
    }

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
        to.putReference(messages);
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
        from.refill(messages);
    }
}
