package dev.reknit.workflow.internal.execution;

import dev.reknit.workflow.internal.StoredRecord;
import dev.reknit.workflow.internal.StoredRecord.Kind;
import dev.reknit.workflow.internal.history.BlockedStep;
import dev.reknit.workflow.internal.history.ChildFailure;
import dev.reknit.workflow.internal.history.RetryRules;
import dev.reknit.workflow.internal.values.FailureReport;
import dev.reknit.workflow.internal.values.Misuses;
import dev.reknit.workflow.internal.values.ProgrammingErrors;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether an exception from a workflow method is a business failure or a bug. A failure ends the run and
 * compensates its steps. That is irreversible, so a bug blocks the run instead. After a bug in the method itself, which
 * has no effects, the run is replayed automatically. After a bug in a step, an operator must retry it.
 */
public final class BugClassifier {
    /** The position of a {@code BLOCK} record if no step has caused the block. Otherwise it has that of the step. */
    static final int NO_STEP = 0;

    private static final int MAX_CAUSES = 20;

    private final Execution execution;
    private final List<Class<? extends Exception>> failOn;

    /** The exceptions that steps have thrown into the body, with their records. */
    private final Map<Throwable, StoredRecord> stepExceptions = new IdentityHashMap<>(2);

    /** The outcome of the latest step; null before the first. */
    private @Nullable StoredRecord latestOutcome;

    /** The position of the step whose bug has ended the body; otherwise {@link #NO_STEP}. */
    private int blockingStep;

    /** The calls that have thrown, by position. */
    private final Map<Integer, BlockedStep> failedCalls = new HashMap<>();

    /** The latest call for which the history had no usable outcome; null if there is none, or it was cancelled. */
    private volatile @Nullable StepCall unfinished;

    BugClassifier(Execution execution, Operation workflow) {
        this.execution = execution;
        failOn = List.of(workflow.workflow().failOn());
    }

    /** Notes the outcome of a step. {@code failure} is its exception, or null. */
    void delivered(StoredRecord outcome, @Nullable Throwable failure) {
        latestOutcome = outcome;
        if (failure != null) {
            stepExceptions.put(failure, outcome);
        }
    }

    /**
     * Returns whether an exception counts as a bug. A misuse of the workflow API always does, and so does every
     * exception that {@code failOn} does not list. In a run with neither that list nor anything to
     * compensate, the only bugs are the typical programming errors.
     */
    boolean isBug(Throwable failure) {
        if (hasMisuse(failure)) {
            return true;
        }
        return failOn.isEmpty()
                ? ProgrammingErrors.includes(failure) || execution.needsCompensation()
                : failOn.stream().noneMatch(each -> each.isInstance(failure));
    }

    /** Returns whether a failed step that was set aside runs again. Its own undo method may have caused the block. */
    boolean isRepeatedByRetry(int position, Throwable failure) {
        return failOn.isEmpty()
                ? execution.history().isRetried(position) || hasMisuse(failure) || ProgrammingErrors.includes(failure)
                : isBug(failure);
    }

    /**
     * Returns whether an exception stems from a wrong use of the workflow API. The rejection of a key that is in use
     * does not count if the application has wrapped it in an exception of its own.
     */
    private static boolean hasMisuse(Throwable failure) {
        boolean isWrappedByApplication = false;
        for (Throwable each : chain(failure).toList()) {
            if (Misuses.is(each) && !(isWrappedByApplication && Misuses.isKeyInUse(each))) {
                return true;
            }
            isWrappedByApplication |= !ProgrammingErrors.isWrapper(each);
        }
        return false;
    }

    /**
     * Blocks the run if a bug has ended its body. After the bug of a step, the run waits for an operator. After one of
     * a child or of the body itself, it is replayed automatically.
     *
     * @param hasTimedOut whether a wait for a message has just timed out, so that {@code orElseThrow()} is deliberate
     */
    void blockIfBug(Throwable failure, boolean hasTimedOut) {
        if (!isBug(failure)) {
            return;
        }
        ChildRetention.extend(execution, failure);
        boolean isOrElseThrow = failOn.isEmpty() && hasTimedOut && failure instanceof NoSuchElementException;
        String hasThrown =
                hasMisuse(failure) || (failOn.isEmpty() && !isOrElseThrow && ProgrammingErrors.includes(failure))
                        ? " has thrown a programming error"
                        : " has thrown an exception that failOn does not list";
        Throwable ofStep = findStepException(failure);
        if (ofStep != null && isBug(ofStep)) {
            StoredRecord step = Objects.requireNonNull(stepExceptions.get(ofStep));
            blockingStep = step.position();
            List<String> later = RetryRules.stepsAfter(blockingStep, execution.records());
            String warning = later.isEmpty()
                    ? ""
                    : ", after which the body has called " + String.join(", ", later)
                            + "; a retry does not reverse that, and must be forced";
            throw execution.block(
                    "the step " + step.name() + hasThrown + execution.history().itemText(blockingStep) + warning,
                    failure);
        }
        ChildFailure child = execution.childExceptions.describe(failure);
        if (child != null) {
            throw execution.blockUntilReplayed(child.text(), failure);
        }
        if (!isOrElseThrow || execution.needsCompensation()) {
            throw execution.blockAsMisfit("its body" + hasThrown + describeOmittedFields(), failure);
        }
    }

    /** Names the fields that the latest step's recorded exception lacks, which may have broken a catch block. */
    private String describeOmittedFields() {
        String fields = latestOutcome == null || latestOutcome.kind() != Kind.FAILURE
                ? ""
                : FailureReport.omittedIn(latestOutcome);
        return latestOutcome == null || fields.isEmpty()
                ? ""
                : "; the recorded exception of " + latestOutcome.name() + " lacks " + fields
                        + ". If the handler needs that, catch the exception inside the step";
    }

    /** Takes over the exception that the step of a map's item has thrown. */
    void adopt(BugClassifier ofItem) {
        latestOutcome = ofItem.latestOutcome;
        stepExceptions.putAll(ofItem.stepExceptions);
        failedCalls.putAll(ofItem.failedCalls);
    }

    void noteFailed(BlockedStep call) {
        failedCalls.put(call.position(), call);
    }

    void noteUnfinished(@Nullable StepCall call) {
        unfinished = call;
    }

    @Nullable
    StepCall unfinished() {
        StepCall call = unfinished;
        return call == null || call.isSettled() ? null : call;
    }

    /** Returns the call that an operator could complete, once the execution is blocked; null if there is none. */
    @Nullable
    BlockedStep blockedCall() {
        StepCall call = unfinished();
        return call != null ? call.describe() : failedCalls.get(blockingStep);
    }

    public int blockingStep() {
        return blockingStep;
    }

    /** Names the step or child that has thrown an exception or one of its causes; empty if none has. */
    String origin(@Nullable Throwable failure) {
        StoredRecord step = stepExceptions.get(findStepException(failure));
        return step != null ? step.name() : execution.childExceptions.textOfEnd(failure);
    }

    private @Nullable Throwable findStepException(@Nullable Throwable failure) {
        return chain(failure).filter(stepExceptions::containsKey).findFirst().orElse(null);
    }

    static Stream<Throwable> chain(@Nullable Throwable failure) {
        return Stream.<Throwable>iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(MAX_CAUSES);
    }
}
