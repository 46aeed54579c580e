package dev.reknit.workflow.internal.execution;

import static dev.reknit.workflow.internal.history.WaitRecords.messageId;

import dev.reknit.runtime.GuardedMethod;
import dev.reknit.runtime.time.Simulation;
import dev.reknit.workflow.Workflows;
import dev.reknit.workflow.internal.StoredRecord;
import dev.reknit.workflow.internal.StoredRecord.Kind;
import dev.reknit.workflow.internal.StoredRun;
import dev.reknit.workflow.internal.history.PublishRecords;
import dev.reknit.workflow.internal.history.QueuedStart;
import dev.reknit.workflow.internal.history.Replies;
import dev.reknit.workflow.internal.history.UnreadMessages;
import dev.reknit.workflow.internal.history.WaitRecords;
import dev.reknit.workflow.internal.store.RunReason;
import dev.reknit.workflow.internal.store.RunStore.Address;
import dev.reknit.workflow.internal.store.RunStore.Inbox;
import dev.reknit.workflow.internal.store.RunStore.Message;
import dev.reknit.workflow.internal.values.TraceContexts;
import dev.reknit.workflow.internal.values.Values;
import java.lang.reflect.Method;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The sleeps, retry delays and waits for messages or children of one execution. The due time of a wait is recorded, so
 * a replay waits only for the remaining time. There are two ways to wait:
 *
 * <ul>
 *   <li>The run is <em>parked</em>: a {@link Halt} unwinds the body and frees the thread, and a later execution replays
 *       the history up to the wait. This is the choice for messages, and for delays of more than ten seconds.
 *   <li>The run waits on its thread, and rereads the store at intervals to notice a message or cancellation. This saves
 *       a replay for a short delay or a loop of messages. It is also necessary if {@link Unwinding} finds that the body
 *       would notice the halt, as in a {@code finally} block.
 * </ul>
 *
 * <p>A sleep has one {@code SLEEP} record. A wait for a message ends with a {@code MESSAGE} or {@code TIMEOUT} record,
 * which follows an {@code AWAIT} record with the due time only if the run really had to wait.
 *
 * <p>A message is <em>in time</em> if it was sent by the due time. A later one is left for the next wait. The exception
 * is the first read of a wait that begins now: it takes any stored message, because the sender's clock may be ahead.
 *
 * <p>A wait is measured from the {@linkplain BodyClock#waitStart time that the body has read}, if it has read one,
 * since it may have computed the duration from that time.
 */
public final class Waits {
    private static final long MAX_THREAD_WAIT_MILLIS = 10_000;

    /** The number of received messages from which a run counts as a loop, whose replay is costly. */
    private static final int LOOP_MESSAGES = 5;

    /** A time in the past, for a wait that has no reason to keep its thread. */
    private static final long PARKS_AT_ONCE = Long.MIN_VALUE;

    private static final String SLEEP = "Workflows.sleep";
    private static final String DEADLINE = "Workflows.awaitFirst";
    private static final Method SLEEP_METHOD = api(Workflows.class, "sleep", Duration.class);
    private static final Method RECEIVE_METHOD =
            api(Workflows.class, "receive", String.class, Class.class, Duration.class);

    private final Execution execution;
    private final Operation workflow;
    /** The ids of the messages that the body has received. They stay in the inbox, so each read must skip them. */
    private final Set<UUID> received = new HashSet<>();

    /** By name, the id of the latest message that the body has received, until the body replies to it. */
    private final Map<String, UUID> unanswered = new HashMap<>();

    /** The id of the queued message that has started the run; null once this execution has received a queued one. */
    private @Nullable UUID starter;

    /** Null if the execution only verifies a history. */
    private @Nullable Mailbox mailbox;

    /** Has a permit if this process has sent the run a message. */
    private final Semaphore arrivals = new Semaphore(0);

    /**
     * The position of the latest wait for a message that has timed out; otherwise -1. If the body fails right after it
     * by {@code orElseThrow()}, that need not count as a bug.
     */
    private int timedOutPosition = -1;

    /** The id of the unread message whose payload is being checked, or has blocked the run; otherwise null. */
    private @Nullable UUID unaccepted;

    Waits(Execution execution, Operation workflow) {
        this.execution = execution;
        this.workflow = workflow;
    }

    static Method api(Class<?> type, String name, Class<?>... parameters) {
        try {
            return type.getMethod(name, parameters);
        } catch (NoSuchMethodException impossible) {
            throw new AssertionError(impossible);
        }
    }

    void openMailbox() {
        mailbox = new Mailbox(execution.engine.store().inbox(), execution.run, execution.served);
    }

    void closeMailbox() {
        if (mailbox != null) {
            mailbox.close();
        }
    }

    // ---- Sleeps and messages

    public void sleep(Duration duration) {
        long millis = millis(duration);
        int position = execution.nextPosition();
        StoredRecord record = replay(position, SLEEP);
        long due = WaitRecords.dueIn(
                record != null
                        ? record
                        : appendDueTime(position, SLEEP, execution.clock().waitStart() + millis));
        if (execution.isLive()) {
            awaitEndOfSleep(due);
        } else {
            execution.haltIfCancelled(); // The history may have a cancellation during this sleep.
        }
        execution.continueAfterWait(due);
    }

    private void awaitEndOfSleep(long due) {
        // Workflows.patched returns true only if no earlier execution can have begun the next step. That is certain
        // while the sleep is not over.
        if (execution.now() < due) {
            execution.patches.noteBetweenSteps();
        }
        await(due, /* reason= */ "", SLEEP_METHOD);
        // Only a cancellation ends the wait early. A cancellation after the due time is left to the next step: an
        // earlier execution may have begun that step, which then has to be compensated too.
        if (execution.now() < due) {
            execution.haltIfCancelled();
        }
    }

    public <T> Optional<T> receive(String topic, Class<T> type, Duration timeout) {
        long millis = signedMillis(timeout);
        int position = execution.nextPosition();
        Values values = workflow.valuesOf(type);
        boolean beginsNow = millis >= 0 && execution.clock().isWaitStartNow();
        // If the message has another type, decoding it blocks the run before the message is consumed.
        StoredRecord record = replayOrReceive(
                new MessageWait(position, topic, RECEIVE_METHOD, /* children= */ "", beginsNow),
                execution.clock().waitStart() + millis,
                message -> decode(message, type, values));
        T value = null;
        if (record.kind() == Kind.MESSAGE) {
            unanswered.put(topic, Objects.requireNonNull(messageId(record.payload())));
            value = decode(record, type, values);
            execution.order.noteReceived(values, record, WaitRecords.ID_BYTES);
        }
        execution.continueAfterWait(record.time());
        return Optional.ofNullable(value);
    }

    /** Implements {@link Workflows#reply}. */
    public void reply(String topic, Object value) {
        int position = execution.nextPositionKeepingTimeout();
        String name = Replies.PREFIX + topic;
        UUID message = unanswered.remove(topic);
        if (message == null) {
            throw execution.blockAsMisfit(
                    "it replies to " + topic
                            + " without an unanswered message; reply once, after Workflows.receive has returned one",
                    null);
        }
        StoredRecord record = replay(position, name);
        if (record == null) {
            byte[] encoded;
            try {
                Values values = workflow.valuesOf(value.getClass());
                encoded = values.encode(value);
                values.decode(encoded, 0);
            } catch (RuntimeException unsaveable) {
                throw execution.blockAsMisfit(
                        "its " + name + " cannot be saved: " + Values.problemOfResult(unsaveable), null);
            }
            record = execution.append(
                    execution.record(position, Kind.REPLY, name, WaitRecords.withId(message, encoded)));
        }
        if (!execution
                .onlyReplays()) { // A replay counts too, because the execution that wrote the record may have halted.
            execution.engine.replied(execution.run, record.payload());
        }
        execution.continueAfterWait(record.time());
    }

    /**
     * Implements {@link Workflows#publish}. The record has the kind of a patch, because a process whose code lacks the
     * call should likewise leave the run to other processes.
     */
    public void publish(Object value) {
        int position = execution.nextPositionKeepingTimeout();
        StoredRecord record = replay(position, PublishRecords.NAME);
        if (record == null) {
            byte[] payload;
            try {
                payload = PublishRecords.encode(workflow.valuesOf(value.getClass()), value);
            } catch (RuntimeException unsaveable) {
                throw execution.blockAsMisfit(
                        "its " + PublishRecords.NAME + " cannot be saved: " + Values.problemOfResult(unsaveable), null);
            }
            record = execution.append(execution.record(position, Kind.PATCH, PublishRecords.NAME, payload));
        }
        execution.continueAfterWait(record.time());
    }

    /** Records and returns the time at which a series of waits for children ends. A wait must follow at once. */
    long recordDeadline(Duration timeout) {
        int position = execution.nextPosition();
        long due = execution.clock().waitStart() + signedMillis(timeout);
        StoredRecord record = replay(position, DEADLINE);
        return WaitRecords.dueIn(record != null ? record : appendDueTime(position, DEADLINE, due));
    }

    /** Waits for the outcome of any child, and returns the record of its message or of the timeout. */
    StoredRecord receiveOutcome(long due, Method called, String children) {
        StoredRecord record = replayOrReceive(
                new MessageWait(execution.nextPosition(), Message.INTERNAL, called, children, /* beginsNow= */ false),
                due,
                message -> {});
        execution.continueAfterWait(record.time());
        return record;
    }

    /**
     * A wait for a message.
     *
     * @param called the method that the body has called
     * @param children the labels of the awaited children, if any
     * @param beginsNow whether the timeout is measured from a time of this execution, instead of a replayed one
     */
    private record MessageWait(int position, String topic, Method called, String children, boolean beginsNow) {
        /** Returns the name of the wait's records, which is also the reason of the parked run. */
        String recordName() {
            return StoredRun.RECEIVING + topic;
        }

        /** Returns the latest time at which a message may have been sent to be in time. */
        long sentBy(long due, boolean isFirstRead) {
            return beginsNow && isFirstRead ? Long.MAX_VALUE : due;
        }

        /** Returns the payload of the {@code AWAIT} record. */
        byte[] payload(long due) {
            byte[] text = children.getBytes(StandardCharsets.UTF_8);
            return ByteBuffer.allocate(Long.BYTES + text.length)
                    .putLong(due)
                    .put(text)
                    .array();
        }
    }

    /**
     * Returns the record of a message or timeout. A new message must pass a check before it is recorded.
     *
     * @param deadline the due time, unless an earlier execution has recorded one
     */
    private StoredRecord replayOrReceive(MessageWait request, long deadline, Consumer<StoredRecord> check) {
        int position = request.position;
        String name = request.recordName();
        long due = deadline;
        boolean hasAwaitRecord = false;
        StoredRecord record = replay(position, name);
        if (record != null && record.kind() == Kind.AWAIT) {
            hasAwaitRecord = true;
            due = WaitRecords.dueIn(record);
            record = replay(position, name);
        }
        if (record == null) {
            byte[] setAside = setAsideQueuedMessage(name);
            Message message = setAside == null ? awaitMessage(request, due, hasAwaitRecord) : null;
            byte[] payload = message == null ? setAside : withId(message);
            if (payload == null) {
                record = execution.record(position, Kind.TIMEOUT, name, Execution.EMPTY);
            } else {
                record = execution.record(position, Kind.MESSAGE, name, payload);
                unaccepted = message == null ? null : message.id();
                check.accept(record);
                unaccepted = null;
            }
            if (message != null && isQueued(message)) {
                appendAndDequeue(record, message);
            } else {
                execution.append(record);
            }
            if (payload != null && !request.topic.equals(Message.INTERNAL)) {
                execution.trace.received(request.topic, record);
            }
        }
        if (record.kind() == Kind.MESSAGE) {
            received.add(Objects.requireNonNull(messageId(record.payload())));
        } else {
            timedOutPosition = position;
        }
        return record;
    }

    /**
     * Returns the payload of the next receipt that a retry has set aside, and whose message is stored nowhere else
     * because it has left its queue; null if there is none.
     */
    private byte @Nullable [] setAsideQueuedMessage(String recordName) {
        List<StoredRecord> receipts = execution.history().setAsideMessages;
        receipts.removeIf(each -> received.contains(messageId(each.payload())));
        if (!receipts.isEmpty()) {
            execution.haltIfOnlyReplaying();
            Inbox inbox = execution.engine.store().inbox();
            Set<UUID> stored = new HashSet<>();
            execution
                    .accessStore(() -> inbox.list(execution.run.name(), execution.run.key()))
                    .forEach(each -> stored.add(each.id()));
            receipts.removeIf(each -> stored.contains(messageId(each.payload())));
        }
        return receipts.stream()
                .filter(each -> each.name().equals(recordName))
                .findFirst()
                .map(StoredRecord::payload)
                .orElse(null);
    }

    private static boolean isQueued(Message message) {
        return message.name().endsWith(Message.QUEUED);
    }

    void noteStartedBy(@Nullable UUID message) {
        starter = message;
        execution.served.noteQueue();
    }

    /** If the message takes the place of the one that has started the run, that one may start another run. */
    private void appendAndDequeue(StoredRecord record, Message message) {
        Inbox inbox = execution.engine.store().inbox();
        UUID overtaken = message.id().equals(starter) || received.contains(starter) ? null : starter;
        execution.appendTogether(record, append -> {
            append.run();
            inbox.dequeue(message, record.time() + StoredRun.limit(execution.run.keep()));
            if (overtaken != null) {
                inbox.setSpent(Address.ofQueue(message.name(), message.key()), overtaken, false);
            }
        });
        starter = null;
    }

    /**
     * Returns the next message that is in time, or null after the timeout. While there is neither, the run is parked,
     * except in two cases:
     *
     * <ul>
     *   <li>If the body would notice the halt, the run waits on its thread until the due time.
     *   <li>A loop of messages waits on its thread for a limited time, provided that a thread can be spared.
     * </ul>
     *
     * @param isResumed whether an earlier execution has begun this wait, and has written its {@code AWAIT} record
     */
    private @Nullable Message awaitMessage(MessageWait request, long due, boolean isResumed) {
        execution.haltIfOnlyReplaying();
        mailbox().beginWait(request.topic);
        long keepsThreadUntil = isResumed ? PARKS_AT_ONCE : loopKeepsThreadUntil();
        for (boolean isFirstRead = !isResumed; ; isFirstRead = false) {
            execution.haltIfCancelled();
            // Check the time before reading, so that no message that arrived in time is missed.
            boolean expired = execution.now() >= due;
            Message message = readMessage(request.topic, request.sentBy(due, isFirstRead), expired);
            if (message != null || expired) {
                mailbox().endWait();
                return message;
            }
            boolean mayPark = mayPark(request.called);
            boolean loopKeepsThread = mayPark && canKeepThread(keepsThreadUntil);
            if (isFirstRead) {
                appendAwait(request, due, loopKeepsThread);
            }
            if (execution.isCancelled() || !mayPark) {
                // If that write has revealed a cancellation, this returns at once, and the next round halts.
                awaitMessageOnThread(request.topic, due, /* until= */ due);
            } else if (loopKeepsThread) {
                awaitMessageInLoop(request, due, keepsThreadUntil);
            } else {
                throw execution.park(due, request.recordName());
            }
        }
    }

    private boolean canKeepThread(long keepsThreadUntil) {
        return execution.now() < keepsThreadUntil && execution.engine.hasSpareThread();
    }

    /** Waits on the thread although the run could be parked. Then parks it if an operator has paused the store. */
    private void awaitMessageInLoop(MessageWait request, long due, long keepsThreadUntil) {
        awaitMessageOnThread(request.topic, due, /* until= */ Math.min(due, keepsThreadUntil));
        if (execution.accessStore(execution.engine.store()::isPaused)) {
            throw execution.park(due, request.recordName());
        }
    }

    /**
     * Returns the time until which a new wait prefers its thread to being parked. Only a loop of messages does, for a
     * time that grows with the cost of a replay. A resumed wait does not, because it writes no further record. A run is
     * blocked if its process dies several times with no record in between, so unrelated crashes during that wait could
     * block it.
     */
    private long loopKeepsThreadUntil() {
        return received.size() >= LOOP_MESSAGES
                ? execution.now() + received.size() * MAX_THREAD_WAIT_MILLIS
                : PARKS_AT_ONCE;
    }

    /** Records the due time of a wait. A loop that keeps its thread notes that, so that it is shown as waiting. */
    private void appendAwait(MessageWait request, long due, boolean keepsThread) {
        StoredRecord await = execution.record(request.position, Kind.AWAIT, request.recordName(), request.payload(due));
        execution.noteDurable(keepsThread ? execution.write(await, StoredRun.KEEPS_THREAD) : execution.write(await));
    }

    /** Returns at the time {@code until}, after a cancellation, or once a message that was sent in time is stored. */
    private void awaitMessageOnThread(String topic, long due, long until) {
        awaitOnThread(
                until,
                /* forChild= */ topic.equals(Message.INTERNAL),
                () -> readMessage(topic, due, /* isLastRead= */ false) != null);
    }

    private @Nullable Message readMessage(String topic, long sentBy, boolean isLastRead) {
        return execution
                .accessStore(() -> Optional.ofNullable(mailbox().next(topic, sentBy, received, isLastRead)))
                .orElse(null);
    }

    private Mailbox mailbox() {
        return Objects.requireNonNull(mailbox);
    }

    private static byte[] withId(Message message) {
        byte[] value = isQueued(message) ? QueuedStart.decode(message.payload()).value() : message.payload();
        return WaitRecords.withId(message.id(), value);
    }

    @SuppressWarnings("unchecked") // The class of a primitive stands for its wrapper.
    private <T> @Nullable T decode(StoredRecord record, Class<T> type, Values values) {
        if (unaccepted != null
                && !execution.run.tenant().isEmpty()
                && !execution.run.isVisibleTo(TraceContexts.senderIn(record.payload(), WaitRecords.ID_BYTES))) {
            // The message was sent before this run took the key.
            throw execution.blockAsMisfit(
                    "the " + record.name() + " is from another tenant" + RunReason.MESSAGE_ID + unaccepted, null);
        }
        try {
            return (T) GuardedMethod.boxed(type).cast(values.decode(record.payload(), WaitRecords.ID_BYTES));
        } catch (RuntimeException unreadable) {
            // With the id, each further unreadable message is a new reason, and is reported.
            String id = unaccepted == null ? "" : RunReason.MESSAGE_ID + unaccepted;
            throw execution.blockAsMisfit("the " + record.name() + " is not a " + type.getName() + id, unreadable);
        }
    }

    private @Nullable StoredRecord replay(int position, String name) {
        StoredRecord record = execution.replay(position, name, null);
        if (record != null && record.kind() == Kind.CANCEL) {
            throw execution.cancel();
        }
        return record;
    }

    private StoredRecord appendDueTime(int position, String name, long due) {
        return execution.append(execution.record(position, Kind.SLEEP, name, bytes(due)));
    }

    // ---- Received messages and timeouts, for other classes

    /** Returns the ids of the messages that the body has received. */
    Set<UUID> received() {
        return received;
    }

    /** Lets a wait on the thread read the store now. Any thread may call it. */
    public void noteMessage() {
        if (arrivals.availablePermits() == 0) {
            arrivals.release();
        }
    }

    /** Reports the messages that the run has not received. For use after its end. */
    void reportUnread(List<StoredRecord> history) {
        StoredRun run = execution.run;
        try {
            // The history also has the messages from before an operator's retry, which the replay has skipped.
            List<Message> sent =
                    UnreadMessages.among(execution.engine.store().inbox().list(run.name(), run.key()), history);
            UnreadMessages.reportEnded(
                    sent.stream().filter(each -> !received.contains(each.id())).toList(),
                    execution.engine.environment());
        } catch (RuntimeException outage) {
            execution.engine.report(outage); // The messages are reported when the run expires.
        }
    }

    /** Keeps {@link #hasTimedOutAt} true across a patch or a published value, which take a position of their own. */
    void carryTimeout(int from, int to) {
        if (timedOutPosition == from) {
            timedOutPosition = to;
        }
    }

    boolean hasTimedOutAt(int position) {
        return timedOutPosition == position;
    }

    // ---- Waiting on the thread, or parking

    /**
     * Returns when the due time has come or the run is cancelled. Halts instead if the wait is long and halting is
     * safe.
     *
     * @param reason the reason to store for the waiting run
     * @param called the method that the body has called
     */
    void await(long due, String reason, Method called) {
        execution.haltIfOnlyReplaying();
        if (!execution.isCancelled() && due - execution.now() > MAX_THREAD_WAIT_MILLIS && mayPark(called)) {
            throw execution.park(due, reason);
        }
        awaitOnThread(due, /* forChild= */ false, () -> false);
    }

    /**
     * An undo method runs after the body has ended, so no frame of the body can notice the halt. The item of a map
     * shares its run with other items, and so waits on its own thread.
     */
    private boolean mayPark(Method called) {
        return execution.itemPosition() == 0 && (execution.isUndoing() || Unwinding.isSafe(workflow, called));
    }

    /**
     * Returns at the due time, after a cancellation, or once {@code endsEarly} is true. A shutdown or an interrupt
     * before or during the wait halts the execution instead.
     */
    private void awaitOnThread(long due, boolean forChild, BooleanSupplier endsEarly) {
        execution.haltIfStopping();
        if (execution.isCancelled() || execution.now() >= due) {
            return;
        }
        // Runs whose processes have died repeatedly execute one at a time. If this is one, let the next begin.
        execution.engine.clearSuspect(execution.run);
        RunOwner.Wait wait = execution.engine.beginWait(forChild);
        try (wait) {
            TestSupport tests = execution.engine.tests();
            boolean hasWaitedInVirtualTime = tests.await(
                    () -> execution.now() >= due, endsEarly, (time, isOver) -> awaitSimulated(time, due, isOver));
            if (!hasWaitedInVirtualTime) {
                sleepUntil(due, endsEarly);
            }
        }
        execution.haltIfStopping();
        execution.refresh(); // The run may have been cancelled during the wait, or have another owner.
    }

    private void awaitSimulated(Simulation simulation, long due, BooleanSupplier endsEarly) {
        BooleanSupplier isOver = () -> {
            execution.haltIfStopping();
            execution.refresh();
            return execution.isCancelled() || endsEarly.getAsBoolean();
        };
        try {
            boolean ended = false;
            while (!ended && execution.now() < due) {
                ended = simulation.await(TimeUnit.MILLISECONDS.toNanos(due - execution.now()), isOver);
            }
        } catch (InterruptedException interrupt) {
            throw execution.suspend(interrupt);
        }
    }

    /** Sleeps in real time. Rereads the store at intervals, and at once if this process has sent a message. */
    private void sleepUntil(long due, BooleanSupplier endsEarly) {
        long refreshed = execution.now();
        boolean hasMessage = false;
        while (!execution.isCancelled() && execution.now() < due) {
            if (hasMessage || execution.now() - refreshed >= execution.engine.refreshMillis()) {
                execution.refresh();
                if (endsEarly.getAsBoolean()) {
                    return;
                }
                refreshed = execution.now();
                hasMessage = false;
                continue;
            }
            try {
                hasMessage = execution.engine.sleep(due - execution.now(), arrivals);
            } catch (InterruptedException interrupt) {
                throw execution.suspend(interrupt);
            }
            execution.haltIfStopping();
        }
    }

    // ---- Conversions

    /** Keeps a negative timeout, because a deadline that has passed still determines which messages were in time. */
    private static long signedMillis(Duration timeout) {
        return timeout.isNegative()
                ? Math.max(TimeUnit.MILLISECONDS.convert(timeout), -Execution.FOREVER_MILLIS)
                : millis(timeout);
    }

    /**
     * Converts a duration to milliseconds. Rounds up, so that after a wait the body's clock has reached the time for
     * which the body waited.
     */
    private static long millis(Duration duration) {
        long millis = Math.max(0, Math.min(TimeUnit.MILLISECONDS.convert(duration), Execution.FOREVER_MILLIS));
        return duration.isNegative() || duration.getNano() % 1_000_000 == 0 ? millis : millis + 1;
    }

    private static byte[] bytes(long time) {
        return ByteBuffer.allocate(Long.BYTES).putLong(time).array();
    }
}
