package dev.reknit.workflow.internal;

import dev.reknit.workflow.internal.StoredRecord.Kind;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides for one execution whether the exception that has ended the body fails the run, or is a bug. A bug blocks the
 * run, because a compensation is irreversible. A body has no effects, so it is replayed automatically, whereas only an
 * operator repeats a step.
 */
final class Bugs {
    private static final int MAX_CAUSES = 20;

    private final Execution execution;
    private final List<Class<? extends Exception>> failOn;

    /** The exceptions that steps have thrown into the body, with their records. */
    private final Map<Throwable, StoredRecord> delivered = new IdentityHashMap<>(2);

    private @Nullable StoredRecord latest;

    /** The position of the step whose bug has ended the body; otherwise 0. */
    private int blockingStep;

    Bugs(Execution execution, Operation workflow) {
        this.execution = execution;
        failOn = List.of(workflow.workflow().failOn());
    }

    /** Notes the outcome of a step. {@code failure} is its exception, or null. */
    void delivered(StoredRecord outcome, @Nullable Throwable failure) {
        latest = outcome;
        if (failure != null) {
            delivered.put(failure, outcome);
        }
    }

    boolean includes(Throwable failure) {
        if (hasMisuse(failure)) {
            return true;
        }
        return failOn.isEmpty()
                ? ProgrammingErrors.includes(failure)
                : failOn.stream().noneMatch(each -> each.isInstance(failure));
    }

    /** A key in use is no misuse once the application has thrown an exception of its own for it. */
    private static boolean hasMisuse(Throwable failure) {
        boolean isHandled = false;
        for (Throwable each : chain(failure).toList()) {
            if (Misuse.is(each) && !(isHandled && Misuse.isKeyInUse(each))) {
                return true;
            }
            isHandled |= !ProgrammingErrors.isWrapper(each);
        }
        return false;
    }

    /**
     * Blocks the run if a bug has ended its body.
     *
     * @param hasTimedOut whether a wait for a message has just timed out, so that {@code orElseThrow()} is deliberate
     */
    void check(Throwable failure, boolean hasTimedOut) {
        if (!includes(failure)) {
            return;
        }
        execution.childRetries.retain(failure);
        String bug = failOn.isEmpty() || hasMisuse(failure)
                ? " has thrown a programming error"
                : " has thrown an exception that failOn does not list";
        Throwable ofStep = fromStep(failure);
        if (ofStep != null && includes(ofStep)) {
            StoredRecord step = Objects.requireNonNull(delivered.get(ofStep));
            blockingStep = step.position();
            List<String> later = stepsAfter(blockingStep, execution.records());
            String warning = later.isEmpty()
                    ? ""
                    : ", after which the body has called " + String.join(", ", later)
                            + "; a retry does not reverse that, and must be forced";
            throw execution.block("the step " + step.name() + bug + warning, failure);
        }
        ChildFailure child = execution.childRetries.describe(failure);
        if (child != null) {
            throw execution.blockUntilReplayed(child.text(), failure);
        }
        if (!(failOn.isEmpty() && hasTimedOut && failure instanceof NoSuchElementException)) {
            throw execution.misfit("its body" + bug + omissions(), failure);
        }
    }

    /** Explains why a handler may have failed on the copy of the exception that the latest step has thrown. */
    private String omissions() {
        String fields = latest == null || latest.kind() != Kind.FAILURE ? "" : FailureReport.omittedIn(latest);
        return latest == null || fields.isEmpty()
                ? ""
                : "; the recorded exception of " + latest.name() + " lacks " + fields
                        + ". If the handler needs that, catch the exception inside the step";
    }

    /** Returns the names of the steps that the body has called after the step at a position has last failed. */
    static List<String> stepsAfter(int position, List<StoredRecord> history) {
        int failure = history.size() - 1;
        while (failure >= 0
                && (history.get(failure).kind() != Kind.FAILURE
                        || history.get(failure).position() != position)) {
            failure--;
        }
        return Replay.stepsIn(history.subList(failure + 1, history.size()));
    }

    int blockingStep() {
        return blockingStep;
    }

    /** Names the step or child that has thrown an exception or one of its causes; empty if none has. */
    String origin(@Nullable Throwable failure) {
        StoredRecord step = delivered.get(fromStep(failure));
        return step != null ? step.name() : execution.childRetries.textOfEnd(failure);
    }

    private @Nullable Throwable fromStep(@Nullable Throwable failure) {
        return chain(failure).filter(delivered::containsKey).findFirst().orElse(null);
    }

    static Stream<Throwable> chain(@Nullable Throwable failure) {
        return Stream.<Throwable>iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(MAX_CAUSES);
    }
}
