package dev.reknit.workflow.internal.engine;

import dev.reknit.workflow.RunState;
import dev.reknit.workflow.internal.FencedException;
import dev.reknit.workflow.internal.StoredRecord;
import dev.reknit.workflow.internal.StoredRun;
import dev.reknit.workflow.internal.history.QueuedStart;
import dev.reknit.workflow.internal.history.UnreadMessages;
import dev.reknit.workflow.internal.store.RunReason;
import dev.reknit.workflow.internal.store.RunStore;
import dev.reknit.workflow.internal.store.RunStore.Address;
import dev.reknit.workflow.internal.store.RunStore.Message;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Starts and wakes the runs for the messages of {@code Workflows.sendOrStart}. Thread-safe.
 *
 * <p>Such a message waits in the <em>queue</em> of its key, which belongs to no run, and leaves it only in the commit
 * that records its receipt. So it is received once, however runs end and whichever release deletes them.
 *
 * <p>A key is examined after a message has committed, and after an execution has released its run. Whichever of the two
 * comes last sees the other. A periodic {@link #sweep} covers crashes, operators and processes of earlier releases.
 *
 * <p>A message starts a second run only if its first has received another queued message. A body that never asks for it
 * would otherwise be repeated for ever.
 */
final class QueueDispatcher {
    private final Engine engine;
    private final RunStore store;

    /** The keys to examine, each with whether an execution has just released its run. */
    private final Map<Address, Boolean> pending = new ConcurrentHashMap<>();

    QueueDispatcher(Engine engine) {
        this.engine = engine;
        store = engine.store;
    }

    void noteReleased(StoredRun run) {
        pending.put(new Address(run.name(), run.key()), true);
    }

    /** Notes all keys that may need a run, and returns whether there are any. */
    boolean sweep() {
        List<Address> keys = store.inbox().queues();
        // The messages of a restored backup wait for the operator, as its runs do.
        if (keys.isEmpty() || store.isPaused()) {
            return false;
        }
        keys.forEach(each -> pending.putIfAbsent(each, false));
        return true;
    }

    /** Examines the noted keys, and those with new messages. One that fails is left to the next sweep. */
    void dispatchPending() {
        store.inbox().takeArrivals().forEach(each -> pending.putIfAbsent(each, false));
        for (Address each : List.copyOf(pending.keySet())) {
            boolean wasReleased = Boolean.TRUE.equals(pending.remove(each));
            List<ServedWorkflow> versions = engine.served.values().stream()
                    .filter(version -> version.operation.name().equals(each.name()) && !version.isStopping())
                    .toList();
            versions.forEach(ServedWorkflow::noteQueue);
            versions.stream()
                    .max(Comparator.comparingInt(
                            version -> version.operation.workflow().version()))
                    .ifPresent(newest -> dispatch(newest, each, wasReleased));
        }
    }

    /** Wakes the run of a key if it waits for a queued message, or starts one if the key has no unfinished run. */
    void dispatch(ServedWorkflow workflow, Address to, boolean reportsUnread) {
        StoredRun holder = store.find(to.name(), to.key());
        if (holder != null && !holder.state().hasEnded()) {
            wakeIfAwaited(holder, to);
            return;
        }
        boolean isFree = holder == null || holder.state() == RunState.DONE || workflow.freesKey(holder);
        Message first = isFree ? store.inbox().firstUnspent(to) : null;
        if (first != null) {
            start(workflow, holder, first);
        } else if (reportsUnread) {
            // A message that has just arrived, or has just started a run, is about to be read.
            List<Message> unread = UnreadMessages.queued(store, to.name(), to.key()).stream()
                    .filter(each -> !isFree || each.expires() == Message.SPENT)
                    .toList();
            if (!unread.isEmpty() && Objects.equals(holder, store.find(to.name(), to.key()))) {
                UnreadMessages.reportEnded(unread, engine.environment);
            }
        }
    }

    private void wakeIfAwaited(StoredRun run, Address to) {
        if (run.state() == RunState.WAITING && RunReason.of(run).awaitsMessage() && run.due() > store.now()) {
            String topic = run.reason().substring(StoredRun.RECEIVING.length());
            if (store.inbox().firstQueued(to, topic, run.due()) != null) {
                store.inbox().wake(run);
                engine.wake(run.name());
            }
        }
    }

    private void start(ServedWorkflow workflow, @Nullable StoredRun replaced, Message message) {
        QueuedStart call = QueuedStart.decode(message.payload());
        long now = Math.max(store.now(), message.sent()); // The sender's clock may be ahead.
        // This process owns the run within the commit, so that it can append the second record.
        StoredRun run = engine.served
                .getOrDefault(workflow.operation.name() + "#" + call.version(), workflow)
                .newRun(UUID.randomUUID(), message.key(), RunState.RUNNING, now, /* claims= */ 0)
                .withVersion(call.version())
                .withTenant(call.tenant());
        StoredRecord start = workflow.startRecord(now, call.start());
        try {
            store.together(() -> {
                StoredRun holder = replaced == null ? store.begin(run, start) : engine.replace(replaced, run, start);
                if (holder.id().equals(run.id())) {
                    if (!store.inbox().setSpent(new Address(run.name(), run.key()), message.id(), true)) {
                        throw new FencedException(run);
                    }
                    store.release(run, RunState.WAITING, now, /* reason= */ "", QueuedStart.record(now, message.id()));
                }
            });
        } catch (FencedException overtaken) {
            // Another run has begun and ended since the message was read. Its end has the key examined again.
        }
        engine.wake(run.name());
    }
}
