package dev.reknit.workflow.internal.history;

import dev.reknit.workflow.internal.StoredRecord;
import dev.reknit.workflow.internal.StoredRecord.Kind;
import dev.reknit.workflow.internal.StoredRun;
import dev.reknit.workflow.internal.store.RunStore;
import dev.reknit.workflow.internal.store.RunStore.Message;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Finds the records of {@code Workflows.reply}.
 *
 * <p>A continuation drops the records. It saves each reply as a retired message, which lasts as long as the id of the
 * message that it answers.
 */
public final class Replies {
    /** Begins the name of the record. The name of the message follows. */
    public static final String PREFIX = "reply to ";

    private Replies() {}

    /** Returns the payload of the first reply to a message; null if there is none. A retry may have added another. */
    public static byte @Nullable [] find(RunStore store, StoredRun run, UUID message) {
        for (StoredRecord each : store.history(run)) {
            if (each.kind() == Kind.REPLY && message.equals(WaitRecords.messageId(each.payload()))) {
                return each.payload();
            }
        }
        // The history is read first, because a continuation may move the reply meanwhile.
        Message saved = store.inbox().read(retired(run, message, /* now= */ 0, new byte[0]));
        return saved == null ? null : saved.payload();
    }

    /** Saves the replies in a history that a continuation drops. Only for use in {@link RunStore#together}. */
    public static void carryOver(RunStore store, StoredRun run, List<StoredRecord> history, long now) {
        for (StoredRecord each : history) {
            if (each.kind() == Kind.REPLY) {
                UUID message = Objects.requireNonNull(WaitRecords.messageId(each.payload()));
                store.inbox().send(retired(run, message, now, each.payload()));
            }
        }
    }

    private static Message retired(StoredRun run, UUID message, long now, byte[] payload) {
        UUID id = WaitRecords.hash(PREFIX, message.toString());
        long expires = now + StoredRun.limit(run.keep());
        return new Message(id, run.name() + Message.RETIRED, run.key(), Message.INTERNAL, now, expires, payload);
    }
}
