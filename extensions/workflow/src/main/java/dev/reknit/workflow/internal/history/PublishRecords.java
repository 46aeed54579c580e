package dev.reknit.workflow.internal.history;

import dev.reknit.runtime.GuardedMethod;
import dev.reknit.workflow.WorkflowException;
import dev.reknit.workflow.internal.StoredRecord;
import dev.reknit.workflow.internal.StoredRecord.Kind;
import dev.reknit.workflow.internal.StoredRun;
import dev.reknit.workflow.internal.values.Credentials;
import dev.reknit.workflow.internal.values.FailureReport;
import dev.reknit.workflow.internal.values.Values;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and reads the records of {@code Workflows.publish}. A payload has the length and the text of the value, for
 * operators who lack its classes, and then the value. The record has the kind {@code PATCH}, like that of {@code
 * Workflows.patched}: neither has an effect outside of the run, and a process whose code lacks the call should leave
 * the run to other processes.
 */
public final class PublishRecords {
    public static final String NAME = "published value";

    private static final int MAX_TEXT = 1000;

    private PublishRecords() {}

    public static boolean is(StoredRecord record) {
        return record.kind() == Kind.PATCH && record.name().equals(NAME);
    }

    public static byte[] encode(Values values, Object value) {
        byte[] encoded = values.encode(value);
        byte[] text =
                Credentials.mask(FailureReport.cut(value.toString(), MAX_TEXT)).getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(Integer.BYTES + text.length + encoded.length)
                .putInt(text.length)
                .put(text)
                .put(encoded)
                .array();
    }

    /** Returns the text of the value in a record. */
    public static String text(StoredRecord record) {
        return new String(record.payload(), Integer.BYTES, textBytes(record), StandardCharsets.UTF_8);
    }

    private static int textBytes(StoredRecord record) {
        return ByteBuffer.wrap(record.payload()).getInt();
    }

    public static Optional<StoredRecord> latest(List<StoredRecord> history) {
        return history.stream().filter(PublishRecords::is).reduce((earlier, later) -> later);
    }

    /** Returns a copy of the latest record for a fresh history, without a position; null if there is none. */
    public static @Nullable StoredRecord carriedOver(List<StoredRecord> history, int index) {
        return latest(history)
                .map(each -> new StoredRecord(index, 0, Kind.PATCH, NAME, each.time(), 0, "", each.payload()))
                .orElse(null);
    }

    /** Implements {@link dev.reknit.workflow.WorkflowRun#published}. */
    @SuppressWarnings("unchecked") // The class of a primitive stands for its wrapper.
    public static <T> Optional<T> read(StoredRun run, List<StoredRecord> history, Class<T> type, Values values) {
        try {
            return latest(history)
                    .map(each -> values.decode(each.payload(), Integer.BYTES + textBytes(each)))
                    .map(each -> (T) GuardedMethod.boxed(type).cast(each));
        } catch (Values.Loss renamed) {
            throw renamed.toPublic("The value that the run " + run.key() + " of " + run.name() + " has published");
        } catch (RuntimeException unreadable) {
            throw new WorkflowException(
                    "The run " + run.key() + " of " + run.name() + " has published a value that is not a "
                            + type.getName() + ". Pass the class of that value",
                    unreadable);
        }
    }
}
