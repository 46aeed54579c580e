package dev.reknit.workflow.internal.operator;

import dev.reknit.workflow.internal.StoredRecord;
import dev.reknit.workflow.internal.StoredRun;
import dev.reknit.workflow.internal.history.MapRecords;
import dev.reknit.workflow.internal.history.ParentLink;
import dev.reknit.workflow.internal.history.QueuedStart;
import dev.reknit.workflow.internal.history.WaitRecords;
import dev.reknit.workflow.internal.store.RunReader.Pending;
import dev.reknit.workflow.internal.store.RunReader.Recorded;
import dev.reknit.workflow.internal.store.RunStore.Address;
import dev.reknit.workflow.internal.store.RunStore.Message;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * Extracts the application's values from records and messages, still encoded.
 *
 * @hidden Internal; not part of the API.
 */
public final class RecordedValues {
    /** The name of the record of {@code Workflows.continueWith}. */
    public static final String CONTINUATION = "continuation";

    /** The epoch of a continuation, and the number of records before it, precede the arguments in its payload. */
    public static final int CONTINUATION_HEADER_BYTES = 2 * Long.BYTES;

    private static final int NO_VALUE = -1;

    private RecordedValues() {}

    /** Returns the arguments, results, received payloads and replies in a history. */
    public static List<Recorded> in(List<StoredRecord> history) {
        return MapRecords.expand(history.stream())
                .filter(each -> offset(each) != NO_VALUE)
                .map(each -> new Recorded(
                        RunViews.of(each), Arrays.copyOfRange(each.payload(), offset(each), each.payload().length)))
                .toList();
    }

    private static int offset(StoredRecord record) {
        return switch (record.kind()) {
            case START -> 0;
            case PATCH -> record.name().equals(CONTINUATION) ? CONTINUATION_HEADER_BYTES : NO_VALUE;
            case REPLY -> WaitRecords.ID_BYTES;
            case RESULT, ROLLBACK -> record.position() > 0 ? record.valueOffset() : NO_VALUE;
            case MESSAGE ->
                record.name().equals(StoredRun.RECEIVING + Message.INTERNAL)
                        ? offsetOfChildResult(record.payload())
                        : WaitRecords.ID_BYTES;
            case END -> record.error().isEmpty() && record.payload().length > 0 ? 0 : NO_VALUE;
            default -> NO_VALUE;
        };
    }

    private static int offsetOfChildResult(byte[] payload) {
        return payload.length > WaitRecords.ID_BYTES && payload[WaitRecords.ID_BYTES] != ParentLink.FAILED
                ? WaitRecords.ID_BYTES + 1
                : NO_VALUE;
    }

    /** Describes stored messages, oldest first. */
    public static List<Pending> of(Stream<Message> messages) {
        return messages.sorted(Comparator.comparingLong(Message::sent))
                .map(each -> {
                    boolean isQueued = each.name().endsWith(Message.QUEUED);
                    byte[] value = isQueued && each.payload().length > 0
                            ? QueuedStart.decode(each.payload()).value()
                            : each.payload();
                    return new Pending(each.id().toString(), each.topic(), each.sent(), isQueued, value);
                })
                .toList();
    }

    /** Converts the stored addresses of messages to those of their runs, sorted and without duplicates. */
    public static List<Address> recipients(Stream<Address> stored) {
        return stored.map(
                        each -> each.name().endsWith(Message.QUEUED) ? Address.ofQueue(each.name(), each.key()) : each)
                .distinct()
                .sorted(Comparator.comparing(Address::name).thenComparing(Address::key))
                .toList();
    }
}
