package dev.reknit.workflow.internal.history;

import dev.reknit.workflow.internal.StoredRecord;
import dev.reknit.workflow.internal.StoredRecord.Kind;
import java.nio.ByteBuffer;
import java.util.List;

/** Determines the records that an operator's retry keeps. */
public final class RetryRules {
    public static final int ALL_RECORDS = Integer.MAX_VALUE;

    /** Begins the name of the record with which a parent retries its children. */
    public static final String CHILD_RETRY = "retry of " + ChildFailure.STEP_PREFIX;

    private RetryRules() {}

    /** Returns whether compensation has begun. Only its records and a parent link have negative positions. */
    public static boolean isCompensated(List<StoredRecord> history) {
        return history.stream().anyMatch(each -> each.position() < 0 && !ParentLink.is(each));
    }

    /**
     * Returns the number of records that a retry keeps. Only a final failure of a step or a final timeout of a wait is
     * dropped, because the body has handled any earlier one. If a child's failure has ended the body, all records of
     * the body are kept.
     */
    public static int recordsBeforeFailure(List<StoredRecord> history) {
        List<StoredRecord> body = history.stream()
                .takeWhile(each -> each.kind() != Kind.UNDO && each.kind() != Kind.END)
                .toList();
        int last = finalFailure(body);
        if (last < 0 || ChildFailure.in(history) != null) {
            return body.size();
        }
        // Find the first record of the failed step. Those before an earlier retry have its position too, but must stay.
        int first = last;
        for (int i = last - 1; i > 0 && body.get(i).kind() != Kind.RETRY && !isChildRetry(body.get(i)); i--) {
            first = body.get(i).position() == body.get(last).position() ? i : first;
        }
        return first;
    }

    /** Returns the index of the failed step or timeout with which some records end; -1 if they end otherwise. */
    public static int finalFailure(List<StoredRecord> records) {
        for (int i = records.size() - 1; i >= 0; i--) {
            Kind kind = records.get(i).kind();
            if (kind != Kind.CLOCK && kind != Kind.BLOCK && !PublishRecords.is(records.get(i))) {
                return kind == Kind.FAILURE || kind == Kind.TIMEOUT ? i : -1;
            }
        }
        return -1;
    }

    public static boolean isChildRetry(StoredRecord record) {
        return record.kind() == Kind.PATCH && record.name().startsWith(CHILD_RETRY);
    }

    /** For the retry of a child, returns the position from which a replay skips the earlier records; otherwise 0. */
    static int firstSetAside(StoredRecord record) {
        return isChildRetry(record) && record.payload().length > 0
                ? ByteBuffer.wrap(record.payload()).getInt()
                : 0;
    }

    /** Returns the names of the steps that the body has called after the step at a position has last failed. */
    public static List<String> stepsAfter(int position, List<StoredRecord> history) {
        int failure = history.size() - 1;
        while (failure >= 0
                && (history.get(failure).kind() != Kind.FAILURE
                        || history.get(failure).position() != position)) {
            failure--;
        }
        return Replay.stepsIn(history.subList(failure + 1, history.size()));
    }

    /** Returns the steps that the body has called after the step that blocks its run; none if no step does. */
    public static List<String> stepsAfterBlockingStep(List<StoredRecord> history) {
        StoredRecord last = history.isEmpty() ? null : history.getLast();
        // A BLOCK record has the position of the step that has blocked the run, or 0 if no step has.
        return last == null || last.kind() != Kind.BLOCK || last.position() == 0
                ? List.of()
                : stepsAfter(last.position(), history);
    }
}
