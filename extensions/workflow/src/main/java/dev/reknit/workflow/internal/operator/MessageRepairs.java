package dev.reknit.workflow.internal.operator;

import static dev.reknit.workflow.internal.operator.RunViews.refusal;

import dev.reknit.runtime.Environment;
import dev.reknit.workflow.Delivery;
import dev.reknit.workflow.RunState;
import dev.reknit.workflow.internal.StoredRecord;
import dev.reknit.workflow.internal.StoredRun;
import dev.reknit.workflow.internal.history.RetryRules;
import dev.reknit.workflow.internal.history.UnreadMessages;
import dev.reknit.workflow.internal.history.WaitRecords;
import dev.reknit.workflow.internal.store.RunReader.Pending;
import dev.reknit.workflow.internal.store.RunReason;
import dev.reknit.workflow.internal.store.RunStore;
import dev.reknit.workflow.internal.store.RunStore.Address;
import dev.reknit.workflow.internal.store.RunStore.Message;
import dev.reknit.workflow.internal.store.WorkflowCode;
import dev.reknit.workflow.internal.values.Misuses;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Lists, sends and discards messages for an operator. Thread-safe. */
record MessageRepairs(RunStore store) {
    public List<Pending> pending(String name, String key, boolean withPayloads) {
        return RecordedValues.of(unread(name, key, store.find(name, key))
                .flatMap(each -> Stream.ofNullable(withPayloads ? store.inbox().read(each) : each)));
    }

    private Stream<Message> unread(String name, String key, @Nullable StoredRun run) {
        List<Message> sent = store.inbox().list(name, key);
        List<StoredRecord> history =
                run == null || sent.isEmpty() ? List.of() : store.index().records(run);
        return Stream.concat(
                store.inbox().list(name + Message.QUEUED, key).stream(), UnreadMessages.among(sent, history).stream());
    }

    /** Sends a message as {@code Workflows.send} does, and returns false for a duplicate. */
    public boolean send(StoredRun run, String topic, byte[] value, String senderId) {
        if (run.state().hasEnded()) {
            throw refusal(run, "An ended run receives no message. If it has failed, retry it first.");
        }
        checkKeys(run);
        UUID id = WaitRecords.hash(run.name(), run.key(), Misuses.checkedMessageName(topic), senderId);
        long now = store.now();
        Delivery delivery = store.inbox()
                .send(new Message(id, run.name(), run.key(), topic, now, now + StoredRun.limit(run.keep()), value));
        if (delivery == Delivery.DUPLICATE) {
            return false;
        }
        Environment.current().publish(WorkflowCode.WORKFLOW_MESSAGE_SENT.with(run.name(), run.key(), topic, id));
        if (delivery == Delivery.RUN_ENDED) {
            throw new IllegalStateException("The run has just ended, so the message stays unread.");
        }
        return true;
    }

    /**
     * Deletes an unread message. An owner reads a message before it records the receipt, so the key must have no
     * executing run from the check to the deletion.
     */
    public void discard(String name, String key, String id) {
        StoredRun run = store.find(name, key);
        if (run != null) {
            checkKeys(run);
        }
        Message message = unread(name, key, run)
                .filter(each -> each.id().toString().equals(id))
                .findAny()
                .orElseThrow(() -> new IllegalStateException(name + " \"" + key + "\" has no unread message " + id
                        + ". The action messages lists the ids."));
        if (run != null && run.state() == RunState.RUNNING) {
            throw refusal(run, "It may be receiving the message. Try again when it has freed its thread.");
        }
        if (!store.inbox().discard(new Address(name, key), message, run)) {
            throw new IllegalStateException(
                    "The message or its run changed during the action. Check them, and try again.");
        }
        Environment.current().publish(WorkflowCode.WORKFLOW_MESSAGE_DISCARDED.with(name, key, message.topic(), id));
        // This only advances the automatic replay, so it need not commit with the deletion.
        if (run != null && run.state() == RunState.BLOCKED && RunReason.of(run).isMisfit()) {
            store.reset(run, RunState.WAITING, store.now(), /* reason= */ "", RetryRules.ALL_RECORDS);
        }
    }

    /** Throws unless the run can be decrypted. Otherwise its receipts are unknown, and it could not read a payload. */
    private void checkKeys(StoredRun run) {
        store.history(run);
    }
}
