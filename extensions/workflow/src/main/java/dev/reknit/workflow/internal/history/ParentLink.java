package dev.reknit.workflow.internal.history;

import dev.reknit.workflow.RunState;
import dev.reknit.workflow.internal.StoredRecord;
import dev.reknit.workflow.internal.StoredRecord.Kind;
import dev.reknit.workflow.internal.StoredRun;
import dev.reknit.workflow.internal.store.RunStore;
import dev.reknit.workflow.internal.store.RunStore.Message;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Identifies the parent of a child run, and sends it the child's outcome. The link is the child's second record.
 *
 * <p>The record uses its fields as follows:
 *
 * <ul>
 *   <li>Its kind is {@code PATCH}. A release without children, which would not notify the parent, takes it for a code
 *       change that it lacks, and leaves the run to other processes.
 *   <li>Its position is -1, like that of a compensation, which makes every release refuse to retry the run. A failed
 *       child must be retried through its parent, which may have acted on the failure.
 *   <li>Its name has the parent's workflow and key. Names are not encrypted, so an operator needs no encryption key to
 *       abandon a child.
 * </ul>
 *
 * @param attempt 1 at first; each retry raises it
 */
public record ParentLink(String workflow, String key, int attempt) {
    /**
     * The message to the parent begins with this byte or {@link #DONE}, followed by the child's exception or result.
     * The message of a cancelled child is empty.
     */
    public static final byte FAILED = 1;

    private static final byte DONE = 0;

    private static final String PREFIX = "parent ";

    /**
     * The prefix after a retry. An earlier release would send the outcome with the id of the first attempt. It does not
     * know this prefix, and so leaves the run to other processes.
     */
    private static final String RETRIED = "retried by " + PREFIX;

    private static final char SEPARATOR = '\t';

    /** Returns the link in a history; null unless the run is a child. */
    public static @Nullable ParentLink in(List<StoredRecord> history) {
        if (history.size() < 2 || !is(history.get(1))) {
            return null;
        }
        String name = history.get(1).name();
        int separator = name.indexOf(SEPARATOR);
        return new ParentLink(
                name.substring(name.indexOf(PREFIX) + PREFIX.length(), separator),
                name.substring(separator + 1),
                Math.max(1, history.get(1).attempt()));
    }

    public static boolean is(StoredRecord record) {
        return record.kind() == Kind.PATCH
                && (record.name().startsWith(PREFIX) || record.name().startsWith(RETRIED));
    }

    boolean names(StoredRun run) {
        return workflow.equals(run.name()) && key.equals(run.key());
    }

    /**
     * Derives the id of a child, which is also its key unless it has a {@code @Key}. A parent that is restored from a
     * backup therefore starts the same child again, whose steps then have the same keys.
     */
    public static UUID childId(StoredRun parent, int position, String recordName) {
        return WaitRecords.hash(parent.id().toString(), Integer.toString(position), recordName);
    }

    /** Returns the id of the message with the outcome of one attempt of a child. */
    public static UUID messageId(UUID child, int attempt) {
        return attempt == 1 ? child : WaitRecords.hash(child.toString(), Integer.toString(attempt));
    }

    public StoredRecord toRecord(long time) {
        String name = (attempt == 1 ? PREFIX : RETRIED) + workflow + SEPARATOR + key;
        int storedAttempt = attempt == 1 ? 0 : attempt; // The method "in" reads 0 as the first attempt.
        return new StoredRecord(
                /* index= */ 1, /* position= */ -1, Kind.PATCH, name, time, storedAttempt, "", new byte[0]);
    }

    /** Runs the write that ends a child, and sends the outcome to its parent in the same commit. */
    public void end(RunStore store, StoredRun child, RunState state, byte[] outcome, Runnable write) {
        byte[] payload = state == RunState.CANCELLED
                ? new byte[0]
                : ByteBuffer.allocate(1 + outcome.length)
                        .put(state == RunState.DONE ? DONE : FAILED)
                        .put(outcome)
                        .array();
        long now = store.now();
        StoredRun parent = store.find(workflow, key);
        if (parent == null || parent.state().hasEnded()) { // Nobody would receive the message.
            write.run();
            return;
        }
        store.together(() -> {
            store.inbox()
                    .send(new Message(
                            messageId(child.id(), attempt), workflow, key, Message.INTERNAL, now, now, payload));
            write.run();
        });
    }
}
