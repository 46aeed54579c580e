package dev.reknit.workflow.internal.history;

import dev.reknit.workflow.internal.StoredRecord;
import dev.reknit.workflow.internal.StoredRecord.Kind;
import dev.reknit.workflow.internal.store.RunReason;
import dev.reknit.workflow.internal.store.RunStore;
import dev.reknit.workflow.internal.values.FailureReport;
import dev.reknit.workflow.internal.values.Fingerprint;
import dev.reknit.workflow.internal.values.Values;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The call of a step or undo method at which a run is stuck, with all that is needed to record its result without the
 * application's classes. Such a call may have no record of its own, so the {@code BLOCK} record describes it.
 *
 * @param type the class name of the boxed result, {@link #VOID} or {@link #UNKNOWN}
 */
public record BlockedStep(int position, String name, Fingerprint arguments, String type) {
    public static final String VOID = "void";
    public static final String UNKNOWN = "";

    /** Returns the call that an operator can complete in a run that has no owner; null if there is none. */
    public static @Nullable BlockedStep of(RunReason reason, List<StoredRecord> history) {
        StoredRecord last = history.getLast();
        BlockedStep described = describedIn(last);
        if (described != null) {
            return described;
        }
        // Earlier releases describe no call. Nor does a run that waits for an attempt, or has rejected a given result.
        boolean hasBug = last.kind() == Kind.BLOCK && last.position() > 0;
        return history.stream()
                .filter(each -> hasBug
                        ? each.kind() == Kind.FAILURE && each.position() == last.position()
                        : each.kind() != Kind.BLOCK && each.kind() != Kind.CLOCK)
                .reduce((earlier, later) -> later)
                .filter(each -> hasBug
                        || each.kind() == Kind.ATTEMPT
                        || each.kind() == Kind.UNSAVED
                        || (each.kind() == Kind.BEGIN && reason.isInDoubt())
                        || (isGiven(each) && reason.isMisfit()))
                .map(each -> new BlockedStep(
                        each.position(),
                        each.name(),
                        // Without the key of an encrypted store, the payload is empty.
                        Fingerprint.in(Arrays.copyOf(each.payload(), Fingerprint.BYTES)),
                        each.position() < 0 ? VOID : UNKNOWN))
                .orElse(null);
    }

    /** Returns whether a record has the result of a step that an operator has completed, and so no attempt. */
    public static boolean isGiven(StoredRecord record) {
        return record.kind() == Kind.RESULT
                && record.attempt() == 0
                && record.position() > 0
                && !record.name().startsWith(RunStore.CHILD_START);
    }

    /** Returns the call that {@link #addTo} has stored in a record; null if there is none. */
    public static @Nullable BlockedStep describedIn(StoredRecord record) {
        if (record.kind() != Kind.BLOCK || record.payload().length == 0) {
            return null;
        }
        Object[] report = Values.PLAIN.decodeArray(record.payload(), 0);
        return report.length > FailureReport.BLOCKED_STEP && report[FailureReport.BLOCKED_STEP] instanceof Object[] call
                ? new BlockedStep((int) call[0], (String) call[1], Fingerprint.in((byte[]) call[2]), (String) call[3])
                : null;
    }

    /** Adds this call to the payload of a {@code BLOCK} record, which is empty or a {@link FailureReport}. */
    public byte[] addTo(byte[] payload) {
        Object[] report = Arrays.copyOf(
                payload.length == 0 ? new Object[0] : Values.PLAIN.decodeArray(payload, 0),
                FailureReport.BLOCKED_STEP + 1);
        report[FailureReport.BLOCKED_STEP] = new Object[] {position, name, arguments.followedBy(new byte[0]), type};
        return Values.PLAIN.encode(report);
    }

    /** Returns the records that complete this call, from an index on. Earlier releases replay them too. */
    public List<StoredRecord> completion(int index, long time, byte[] result) {
        List<StoredRecord> records = new ArrayList<>();
        if (position > 0) { // An undo method has no outcome to set aside.
            records.add(new StoredRecord(
                    index, position, Kind.RETRY, "completed by an operator", time, 0, "", new byte[0]));
        }
        records.add(new StoredRecord(
                index + records.size(), position, Kind.RESULT, name, time, 0, "", arguments.followedBy(result)));
        return records;
    }
}
