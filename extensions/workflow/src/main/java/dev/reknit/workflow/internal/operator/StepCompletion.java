package dev.reknit.workflow.internal.operator;

import static dev.reknit.workflow.internal.operator.RunViews.refusal;

import dev.reknit.runtime.Environment;
import dev.reknit.workflow.RunState;
import dev.reknit.workflow.internal.FencedException;
import dev.reknit.workflow.internal.StoredRecord;
import dev.reknit.workflow.internal.StoredRun;
import dev.reknit.workflow.internal.history.BlockedStep;
import dev.reknit.workflow.internal.history.Replay;
import dev.reknit.workflow.internal.history.RetryRules;
import dev.reknit.workflow.internal.store.RunReason;
import dev.reknit.workflow.internal.store.RunStore;
import dev.reknit.workflow.internal.store.WorkflowCode;
import dev.reknit.workflow.internal.values.Values;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Records the result that an operator gives for a {@link BlockedStep}. The records commit together with a reset of the
 * run, which fails if any process has claimed the run since it was read. So the step is neither executing nor executed
 * later.
 *
 * <p>The type is checked twice: here against the code that has blocked the run, and by the replay against the code that
 * uses the result. If the replay rejects it, the run is blocked again, and a further completion replaces the result.
 *
 * @hidden Internal; not part of the API.
 */
public final class StepCompletion {
    private final RunStore store;
    private final StoredRun run;
    private final BlockedStep step;
    private final int nextIndex;
    private final boolean force;

    /** Throws an {@link IllegalStateException} unless the run is stuck at the named step. */
    public StepCompletion(RunStore store, StoredRun run, String name, boolean force) {
        RunReason reason = RunReason.of(run);
        if (run.state() != RunState.BLOCKED && !(run.state() == RunState.WAITING && reason.awaitsAttempt())) {
            throw refusal(run, "Only a step that blocks its run, or waits for its next attempt, can be completed.");
        }
        List<StoredRecord> history = store.history(run);
        BlockedStep found = history.isEmpty() ? null : BlockedStep.of(reason, history);
        if (found == null) {
            throw refusal(run, "Its records name no step to complete. Fix the cause, and retry it.");
        }
        String expected = new Replay(history).label(found);
        if (!expected.equals(name)) {
            throw refusal(run, "The step to complete is " + expected + ", not " + name + ".");
        }
        List<String> later = RetryRules.stepsAfterBlockingStep(history);
        if (!later.isEmpty() && !force) {
            throw refusal(
                    run,
                    "After the failed step, its body has called " + String.join(", ", later)
                            + ", which is not reversed. Abandon the run, or confirm with --force or forceComplete.");
        }
        this.store = store;
        this.run = run;
        this.force = force;
        step = found;
        nextIndex = history.size();
    }

    /** Completes a step that is known to return nothing, so that a forgotten result does not become null. */
    public void withoutResult() {
        if (!step.type().equals(BlockedStep.VOID)) {
            String returns = step.type().equals(BlockedStep.UNKNOWN) ? " may have a result" : " returns " + step.type();
            throw refusal(run, "The step " + step.name() + returns + ". Pass the result, or --null for none.");
        }
        commit(Values.ofVoid());
    }

    /** Completes the step, or throws an {@link IllegalArgumentException} if the result does not suit it. */
    public void with(@Nullable Object result, Values values) {
        if (result != null && !force && !step.type().equals(BlockedStep.UNKNOWN) && !hasTypeOfStep(result)) {
            throw new IllegalArgumentException("The step " + step.name() + " returns " + step.type() + ", not "
                    + result.getClass().getName()
                    + ". Pass that type, or use --force or forceComplete if the step has changed.");
        }
        byte[] encoded;
        try {
            encoded = values.encode(result);
            values.decode(encoded, 0); // Fails before anything is stored if the result cannot be read back.
        } catch (RuntimeException unsaveable) {
            throw new IllegalArgumentException(
                    "The result cannot be saved: " + Values.problemOfResult(unsaveable), unsaveable);
        }
        commit(result == null && !force && step.type().equals(BlockedStep.VOID) ? Values.ofVoid() : encoded);
    }

    private boolean hasTypeOfStep(Object result) {
        try {
            return Class.forName(step.type(), false, result.getClass().getClassLoader())
                    .isInstance(result);
        } catch (ClassNotFoundException noSupertype) {
            return false;
        }
    }

    private void commit(byte[] result) {
        long now = store.now();
        List<StoredRecord> records = step.completion(nextIndex, now, result);
        try {
            store.together(() -> {
                if (!store.reset(run, RunState.WAITING, now, RunReason.BETWEEN_STEPS, RetryRules.ALL_RECORDS)) {
                    throw new FencedException(run);
                }
                records.forEach(each -> store.append(run, each));
            });
        } catch (FencedException changed) {
            // The store repeats a commit whose answer was lost, and then meets its own change.
            StoredRecord own = records.getLast();
            if (store.history(run).stream()
                    .noneMatch(each -> each.index() == own.index()
                            && each.attempt() == 0
                            && each.time() == now
                            && Arrays.equals(each.payload(), own.payload()))) {
                throw new IllegalStateException("The run changed during the action. Check it, and try again.");
            }
        }
        Environment.current().publish(WorkflowCode.WORKFLOW_STEP_COMPLETED.with(run.name(), run.key(), step.name()));
    }
}
