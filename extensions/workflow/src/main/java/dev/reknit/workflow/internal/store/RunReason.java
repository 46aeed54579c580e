package dev.reknit.workflow.internal.store;

import dev.reknit.workflow.internal.StoredRun;
import java.util.List;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Parses the text in {@link StoredRun#reason}. Processes of other releases read and write it too, so its forms are
 * frozen:
 *
 * <ul>
 *   <li>A waiting run names what it waits for: its next attempt, or a message. A run that an operator has resumed names
 *       that request.
 *   <li>A run that was released for no such cause notes whether a step may be in progress, and since when it has been
 *       handed over for lack of a patch.
 *   <li>A blocked run has a sentence for the operator, whose beginning shows whether it is replayed automatically.
 *   <li>A failed run has the class of its exception, and a cancelled one notes whether it was abandoned.
 * </ul>
 *
 * <p>The text of an active run may also contain <em>marks</em>, each of which lists the patches of one owner.
 *
 * @hidden Internal; not part of the API.
 */
public record RunReason(String text) {
    /** Makes a run skip its pending retry delay. */
    public static final String RETRY = "retry";

    /** Like {@link #RETRY}, and confirms that a failed child may be resumed although its parent called steps since. */
    public static final String FORCED_RETRY = "forced retry";

    public static final String ABANDONED = "abandoned without compensation";

    /** Begins the reason of a run that was released between two steps. */
    public static final String BETWEEN_STEPS = "between steps";

    /** Begins the reason of a run that was released while a step may have been in progress. */
    public static final String IN_STEP = "in a step";

    /** Precedes the time since which no process has had the code for the run's patch. */
    public static final String HANDED_OVER = "; handed over since ";

    /** Begins the reason of a blocked run that another version of the code may be able to continue. */
    public static final String MISFIT = "its code does not fit: ";

    /** Follows {@link #MISFIT} if a call differs from the next record. Release a733de17 wrote it alone. */
    public static final String MISMATCH = "its history has ";

    /** Begins the reason of a parent that its child has blocked. */
    public static final String CHILD = "its child ";

    /** Begins the reason of a run that has met a full heap outside of its steps. */
    public static final String NO_HEAP = "the heap was exhausted";

    /** Begins the reason of a run whose step was interrupted after it had begun a call that must not be repeated. */
    public static final String IN_DOUBT = "a call that is not idempotent may have taken effect: ";

    /** Precedes the id of the unread message that has blocked a run. */
    public static final String MESSAGE_ID = "; its id is ";

    /** Precedes the name of a step whose outcome cannot be recorded or read. */
    public static final String OUTCOME_OF = "the outcome of ";

    /** Precedes the name of a step whose result cannot be saved. */
    public static final String RESULT_OF = "the result of ";

    /** Precedes the name of a step whose changes to its arguments a replay cannot repeat. */
    public static final String CHANGES_OF = "the changes of ";

    /** Precedes such a reason in the record by which an operator lets each replay go on without those changes. */
    public static final String WAIVED = "waived by a forced retry: ";

    /** Begins and ends a mark. */
    public static final String MARK_DELIMITER = "\u001f";

    private static final Pattern MARK =
            Pattern.compile(MARK_DELIMITER + "([^" + MARK_DELIMITER + "]*)" + MARK_DELIMITER);

    private static final Pattern UNREAD = Pattern.compile(MESSAGE_ID + "([0-9a-f-]{36})");

    public static RunReason of(StoredRun run) {
        return new RunReason(run.reason());
    }

    /** Returns the content of each mark. */
    public List<String> marks() {
        return text.contains(MARK_DELIMITER)
                ? MARK.matcher(text).results().map(mark -> mark.group(1)).toList()
                : List.of();
    }

    public RunReason withoutMarks() {
        return text.contains(MARK_DELIMITER) ? new RunReason(MARK.matcher(text).replaceAll("")) : this;
    }

    public boolean isEmpty() {
        return text.isEmpty();
    }

    public boolean awaitsAttempt() {
        return text.equals(StoredRun.RETRYING);
    }

    public boolean awaitsMessage() {
        return text.startsWith(StoredRun.RECEIVING);
    }

    public boolean awaitsMessage(String topic) {
        return text.equals(StoredRun.RECEIVING + topic);
    }

    /** Returns whether the run waits for a message on a thread that it could free. */
    public boolean keepsThread() {
        return text.equals(StoredRun.KEEPS_THREAD);
    }

    /** Returns whether an operator has requested a retry, forced or not. */
    public boolean isRetry() {
        return withoutMarks().text.equals(RETRY) || isForcedRetry();
    }

    public boolean isForcedRetry() {
        return withoutMarks().text.equals(FORCED_RETRY);
    }

    public boolean isBetweenSteps() {
        return withoutMarks().text.startsWith(BETWEEN_STEPS);
    }

    public boolean isInStep() {
        return withoutMarks().text.startsWith(IN_STEP);
    }

    /** Returns the time of the first handover in epoch milliseconds; empty if the run has not been handed over. */
    public OptionalLong handedOverSince() {
        String plain = withoutMarks().text;
        int at = plain.indexOf(HANDED_OVER);
        return at < 0
                ? OptionalLong.empty()
                : OptionalLong.of(Long.parseLong(plain.substring(at + HANDED_OVER.length())));
    }

    /** Returns whether the run is blocked because a call differs from its next record. */
    public boolean isMismatch() {
        return text.startsWith(MISFIT + MISMATCH);
    }

    /** Returns whether the run is blocked because its code does not fit its history in any way. */
    public boolean isMisfit() {
        return text.startsWith(MISFIT) || text.startsWith(MISMATCH);
    }

    public boolean isInDoubt() {
        return text.startsWith(IN_DOUBT);
    }

    /** Returns the id of the unread message that has blocked the run; null if none has. */
    public @Nullable String unreadMessage() {
        Matcher id = UNREAD.matcher(text);
        return isMisfit() && id.find() ? id.group(1) : null;
    }

    /** Returns whether an exception of exactly this class has blocked the run. */
    public boolean hasCause(Class<? extends Throwable> type) {
        return text.endsWith(" (" + type.getName() + ")");
    }

    /** Returns whether the recorded outcome of a step cannot be read. */
    public boolean lacksOutcomeOf(String step) {
        return text.startsWith(MISFIT + OUTCOME_OF + step + " ");
    }

    /** Returns whether a step has ended, but the store has rejected its record. */
    public boolean isUnrecorded(String step) {
        return text.startsWith(OUTCOME_OF + step + " ");
    }

    public boolean lacksChanges() {
        return text.startsWith(MISFIT + CHANGES_OF);
    }

    public boolean isUnsaved() {
        return text.startsWith(RESULT_OF);
    }

    public boolean isBlockedByChild() {
        return text.startsWith(CHILD);
    }

    /** Returns whether a blocked run is replayed when it is due. That is safe, because a replay has no effects. */
    public boolean isReplayedAutomatically() {
        return isMisfit() || isBlockedByChild() || text.startsWith(NO_HEAP);
    }

    public boolean isAbandoned() {
        return text.equals(ABANDONED);
    }
}
