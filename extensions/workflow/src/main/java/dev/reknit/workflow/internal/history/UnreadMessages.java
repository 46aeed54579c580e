package dev.reknit.workflow.internal.history;

import dev.reknit.runtime.Environment;
import dev.reknit.workflow.internal.StoredRecord;
import dev.reknit.workflow.internal.StoredRun;
import dev.reknit.workflow.internal.store.RunStore;
import dev.reknit.workflow.internal.store.RunStore.Message;
import dev.reknit.workflow.internal.store.WorkflowCode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds and reports the messages that a run has not received. A message stays in the inbox, so only a {@code MESSAGE}
 * record shows that it was received. That record has the message's id in its payload, and the topic in its name. If the
 * payload is encrypted and the key is missing, the record stands for the oldest message of its topic.
 */
public final class UnreadMessages {
    private UnreadMessages() {}

    /** Returns the unread messages for a key, oldest first and without their payloads. The key may have no run. */
    public static List<Message> of(RunStore store, String workflow, String key) {
        List<Message> sent = store.inbox().list(workflow, key);
        StoredRun run = sent.isEmpty() ? null : store.find(workflow, key);
        return withQueued(run == null ? sent : among(sent, store.index().records(run)), store, workflow, key);
    }

    /** Adds the queued messages of a key to its other unread messages, in the order of their times. */
    public static List<Message> withQueued(List<Message> unread, RunStore store, String workflow, String key) {
        List<Message> queued = queued(store, workflow, key);
        return queued.isEmpty()
                ? unread
                : Stream.concat(queued.stream(), unread.stream())
                        .sorted(Comparator.comparingLong(Message::sent))
                        .toList();
    }

    /** Returns the unread messages of {@code sendOrStart}, under the name of their workflow. */
    public static List<Message> queued(RunStore store, String workflow, String key) {
        return store.inbox().list(workflow + Message.QUEUED, key).stream()
                .map(each -> new Message(
                        each.id(), workflow, key, each.topic(), each.sent(), each.expires(), each.payload()))
                .toList();
    }

    /** Returns the application's messages that have no record in a history. */
    public static List<Message> among(List<Message> sent, List<StoredRecord> history) {
        return withInternal(sent, history).stream()
                .filter(each -> !each.isInternal())
                .toList();
    }

    /** Like {@link #among}, but includes the outcomes of children. */
    public static List<Message> withInternal(List<Message> sent, List<StoredRecord> history) {
        Set<UUID> received = new HashSet<>();
        Map<String, Integer> encryptedByRecordName = new HashMap<>();
        for (StoredRecord each : history) {
            UUID id = each.kind() == StoredRecord.Kind.MESSAGE ? WaitRecords.messageId(each.payload()) : null;
            if (id != null) {
                received.add(id);
            } else if (each.kind() == StoredRecord.Kind.MESSAGE) {
                encryptedByRecordName.merge(each.name(), 1, Integer::sum);
            }
        }
        List<Message> unread = new ArrayList<>();
        for (Message each : sent) {
            if (received.contains(each.id())) {
                continue;
            }
            // Each encrypted record accounts for one message of its topic; the messages beyond that count are unread.
            int recordsLeft = encryptedByRecordName.merge(StoredRun.RECEIVING + each.topic(), -1, Integer::sum);
            if (recordsLeft < 0) {
                unread.add(each);
            }
        }
        return unread;
    }

    public static void reportEnded(List<Message> unread, Environment environment) {
        count(unread)
                .forEach((to, messages) -> environment.publish(
                        WorkflowCode.WORKFLOW_MESSAGE_UNREAD.with(to.workflow, to.key, to.topic, messages)));
    }

    public static void reportExpired(List<Message> unread, Environment environment) {
        count(unread)
                .forEach((to, messages) -> environment.publish(
                        WorkflowCode.WORKFLOW_MESSAGE_EXPIRED.with(to.workflow, to.key, to.topic, messages)));
    }

    private record Address(String workflow, String key, String topic) {}

    private static Map<Address, Long> count(List<Message> messages) {
        return messages.stream()
                .filter(each -> !each.isInternal())
                .collect(Collectors.groupingBy(
                        each -> new Address(each.name(), each.key(), each.topic()),
                        LinkedHashMap::new,
                        Collectors.counting()));
    }
}
