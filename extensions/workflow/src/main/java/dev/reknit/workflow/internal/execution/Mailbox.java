package dev.reknit.workflow.internal.execution;

import dev.reknit.workflow.internal.StoredRun;
import dev.reknit.workflow.internal.store.RunStore.Address;
import dev.reknit.workflow.internal.store.RunStore.Feed;
import dev.reknit.workflow.internal.store.RunStore.Inbox;
import dev.reknit.workflow.internal.store.RunStore.Message;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Finds the next message for one execution. Received messages stay in the inbox, so a search of the inbox has to skip
 * them all. That is cheapest for the first few. Afterwards, the mailbox queues the messages that the store's
 * {@link Feed} reports, so that each is read a constant number of times.
 */
final class Mailbox {
    private static final int MAX_SKIPPED = 16;

    private final Inbox inbox;
    private final StoredRun run;
    private final WorkflowVersion workflow;
    private final @Nullable Feed feed;

    /** The reported messages of each topic, oldest first and without their payloads. */
    private final Map<String, Map<UUID, Message>> queues = new HashMap<>();

    /** The topics for which this execution has read the queue of its key. */
    private final Set<String> searchedTopics = new HashSet<>();

    Mailbox(Inbox inbox, StoredRun run, WorkflowVersion workflow) {
        this.workflow = workflow;
        this.inbox = inbox;
        this.run = run;
        feed = inbox.open(run);
    }

    /**
     * Returns the older of the next messages of {@code send} and {@code sendOrStart}. Unless the workflow is known to
     * get the latter, looks for them only once for each topic, and before a timeout.
     */
    @Nullable
    Message next(String topic, long sentBy, Set<UUID> received, boolean isLastRead) {
        Message plain = nextInInbox(topic, sentBy, received);
        boolean readsQueue = workflow.hasQueues() || searchedTopics.add(topic) || (isLastRead && plain == null);
        Message queued = readsQueue && !topic.equals(Message.INTERNAL)
                ? inbox.firstQueued(new Address(run.name(), run.key()), topic, sentBy)
                : null;
        if (queued == null) {
            return plain;
        }
        workflow.noteQueue();
        if (plain == null) { // One of each kind may have arrived between the two reads.
            plain = nextInInbox(topic, sentBy, received);
        }
        return plain != null && plain.sent() < queued.sent() ? plain : queued;
    }

    /** Returns the same message as {@link Inbox#next}. */
    private @Nullable Message nextInInbox(String topic, long sentBy, Set<UUID> received) {
        if (feed == null || received.size() <= MAX_SKIPPED) {
            return inbox.next(run, topic, sentBy, received);
        }
        Message reported = firstReported(feed, topic, sentBy, received);
        if (reported != null) {
            return reported;
        }
        feed.poll().forEach(each -> queue(each.topic()).putIfAbsent(each.id(), each));
        return firstReported(feed, topic, sentBy, received);
    }

    private @Nullable Message firstReported(Feed source, String topic, long sentBy, Set<UUID> received) {
        for (Iterator<Message> queue = queue(topic).values().iterator(); queue.hasNext(); ) {
            Message each = queue.next();
            if (received.contains(each.id())) {
                queue.remove();
            } else if (each.sent() <= sentBy) {
                Message stored = source.read(each.id());
                if (stored != null) {
                    return stored;
                }
            }
        }
        return null;
    }

    private Map<UUID, Message> queue(String topic) {
        return queues.computeIfAbsent(topic, _ -> new LinkedHashMap<>());
    }

    void beginWait(String topic) {
        if (feed != null) {
            feed.beginWait(topic);
        }
    }

    void endWait() {
        if (feed != null) {
            feed.endWait();
        }
    }

    void close() {
        if (feed != null) {
            feed.close();
        }
    }
}
