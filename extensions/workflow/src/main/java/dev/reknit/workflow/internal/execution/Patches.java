package dev.reknit.workflow.internal.execution;

import dev.reknit.workflow.RunState;
import dev.reknit.workflow.internal.StoredRecord;
import dev.reknit.workflow.internal.StoredRecord.Kind;
import dev.reknit.workflow.internal.StoredRun;
import dev.reknit.workflow.internal.history.PatchMarks;
import dev.reknit.workflow.internal.history.WaitRecords;
import dev.reknit.workflow.internal.store.RunReason;
import dev.reknit.workflow.internal.store.WorkflowCode;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@code Workflows.patched} for one execution. A patch is a named change of a workflow's code, and a run
 * <em>takes</em> it if the call returns true. Only that is recorded, so the history of any other run also fits the code
 * from before the patch.
 *
 * <p>After a crash, older code may have begun the step that follows the call, without a record. The run must then
 * repeat that step with the same key. So it takes a patch only if it is certainly between two steps, or if the {@link
 * PatchMarks} show that every process that has owned it since its latest record had the patch too.
 *
 * <p>For example, a patch inserts {@code screen()} between {@code reserve()} and {@code charge()}, and a history ends
 * with {@code reserve}. If its owner has released the run there at a shutdown, the run takes the patch. If an owner
 * with the old code has crashed, {@code charge} may have begun at position 2. The patch would move it to another
 * position and step key, and so might charge twice; the run therefore skips the patch.
 *
 * <p>This knowledge passes from owner to owner in the text {@link StoredRun#reason}. A <em>mark</em> in that text lists
 * the patches of one owner's code:
 *
 * <ul>
 *   <li>Writing a record replaces the text by {@link #reasonForRecord}, which is one mark.
 *   <li>Releasing the run replaces it by {@link #reasonForRelease}: "between steps", or "in a step" and a mark.
 *   <li>Claiming the run adds the mark of the new owner. Code without patches adds none.
 * </ul>
 *
 * <p>The next execution reads the text in this class's constructor, and then calls {@link #inferFromLastRecord}.
 */
public final class Patches {
    private static final String PREFIX = "patch ";

    // A BLOCK record has no attempt, so its field of that name stores whether the run was between steps.
    private static final int BLOCKED_BETWEEN_STEPS = -1;
    private static final int BLOCKED_PERHAPS_IN_STEP = 0;

    private static final long MAX_HANDOVER_MILLIS = 60_000;
    private static final long MAX_HANDOVER_DELAY_MILLIS = 1000;

    private final Execution execution;
    private final Map<String, Boolean> answers = new HashMap<>();
    private final String ownMark;
    /** The reason that the run had when it was claimed. */
    private final RunReason claimedReason;

    /** The patches common to all owners that may have begun a step since the latest record; empty if one is unknown. */
    private final Set<String> patchesOfAllOwners = new HashSet<>();

    /** Whether it is certain that no step has begun without a record. Entering a step clears it; progress sets it. */
    private volatile boolean betweenSteps;

    Patches(Execution execution, String ownMark) {
        this.execution = execution;
        this.ownMark = ownMark;
        claimedReason = RunReason.of(execution.run);
        // The epoch counts all claims of the run, and claims() only those since its latest record or release. If they
        // are equal, nothing has been written since the start of the run, which precedes all steps.
        StoredRun run = execution.run;
        boolean hasOnlyItsStart = run.epoch() <= 1 || run.epoch() <= run.claims();
        inferFromEarlierOwners(hasOnlyItsStart || claimedReason.isBetweenSteps());
    }

    /**
     * Handles the two cases in which the last record, instead of the reason, shows that the run was released between
     * steps. This can only add to what the constructor has inferred.
     */
    void inferFromLastRecord(StoredRecord last) {
        boolean isBlockWithoutFailedStep = last.kind() == Kind.BLOCK && last.position() == BugClassifier.NO_STEP;
        if (isBlockWithoutFailedStep) {
            // The reason of a blocked run is a sentence for the operator, so the record has the flag. It is outdated if
            // a later owner has released the run within a step.
            inferFromEarlierOwners(last.attempt() == BLOCKED_BETWEEN_STEPS && !claimedReason.isInStep());
        } else if (last.kind() == Kind.SLEEP) {
            // An earlier release (commit 965233e2) stored no reason when it released a run for a sleep.
            long due = WaitRecords.dueIn(last);
            boolean wasReleasedForSleep =
                    claimedReason.withoutMarks().isEmpty() && execution.run.due() == due && last.time() < due;
            inferFromEarlierOwners(wasReleasedForSleep);
        }
    }

    /**
     * Derives {@link #betweenSteps} and {@link #patchesOfAllOwners} from the claims since the run's latest record or
     * release. One of these claims is this execution's own. Any other is that of an owner that has died, perhaps within
     * a step.
     *
     * @param wasBetweenSteps whether it is certain that no step had begun at that record or release
     */
    private void inferFromEarlierOwners(boolean wasBetweenSteps) {
        int claims = execution.run.claims();
        boolean hasNoDeadOwner = claims <= 1;
        betweenSteps |= wasBetweenSteps && hasNoDeadOwner; // A second inference must not undo the first.
        // Each claimant may begin a step. Unless the run was between steps, so may the owner before the first of them.
        int owners = wasBetweenSteps ? claims : claims + 1;
        List<Set<String>> marks = PatchMarks.in(claimedReason);
        boolean hasMarkOfEachOwner = !marks.isEmpty() && marks.size() >= owners;
        if (hasMarkOfEachOwner) {
            patchesOfAllOwners.addAll(marks.get(0));
            marks.forEach(patchesOfAllOwners::retainAll);
        }
    }

    // ---- Answering the body

    /** Implements {@link dev.reknit.workflow.Workflows#patched(String, boolean)}. */
    public boolean isPatched(String patch, boolean enabled) {
        execution.rethrowHalt();
        Boolean known = answers.get(patch);
        if (known != null) {
            return known;
        }
        String name = PREFIX + patch;
        // During a replay, the history has the answer. After it, this execution decides.
        boolean taken = execution.isLive() ? enabled && isSafeToTake(patch) : execution.isNext(Kind.PATCH, name);
        answers.put(patch, taken);
        if (taken) {
            replayOrRecord(name);
        } else if (enabled && execution.isLive()) {
            reportSkipped(patch);
        }
        return taken;
    }

    /** Returns whether it is certain that no code without the patch has begun the next step. */
    private boolean isSafeToTake(String patch) {
        return betweenSteps || patchesOfAllOwners.contains(patch);
    }

    private void replayOrRecord(String name) {
        int position = execution.nextPositionKeepingTimeout();
        StoredRecord record = execution.replay(position, name, null);
        if (record == null) {
            record = execution.append(execution.record(position, Kind.PATCH, name, Execution.EMPTY));
        }
        execution.continueAfterWait(record.time()); // For the body's clock, a patch is a wait without duration.
    }

    private void reportSkipped(String patch) {
        execution.haltIfOnlyReplaying();
        StoredRun run = execution.run;
        execution.engine.environment().publish(WorkflowCode.WORKFLOW_PATCH_SKIPPED.with(run.name(), run.key(), patch));
    }

    /** Passes on the names of the patches whose old branch the run has taken. */
    public void forEachDeclined(Consumer<String> to) {
        answers.keySet().stream()
                .filter(each -> Boolean.FALSE.equals(answers.get(each)))
                .forEach(to);
    }

    // ---- What this owner leaves for the next one

    /**
     * Returns the mark to store with a record. If an earlier owner may have begun the next step, the mark has only the
     * patches that all those owners had.
     */
    String reasonForRecord(StoredRecord record) {
        return betweenSteps || isProgress(record) ? ownMark : PatchMarks.of(patchesOfAllOwners);
    }

    /** Returns the {@code attempt} of a {@code BLOCK} record, which stores whether the run is between steps. */
    int attemptOfBlockRecord() {
        return betweenSteps ? BLOCKED_BETWEEN_STEPS : BLOCKED_PERHAPS_IN_STEP;
    }

    void noteStepBegins() {
        betweenSteps = false;
    }

    void noteBetweenSteps() {
        betweenSteps = true;
    }

    /**
     * Returns the reason to store for a run that is released for no other reason.
     *
     * @param unwritten the record that is written with the release
     */
    String reasonForRelease(@Nullable StoredRecord unwritten) {
        return betweenSteps || (unwritten != null && isProgress(unwritten))
                ? RunReason.BETWEEN_STEPS
                : RunReason.IN_STEP + PatchMarks.of(patchesOfAllOwners);
    }

    /** Returns whether a record is <em>progress</em>: it proves that no earlier step is left without a record. */
    static boolean isProgress(StoredRecord record) {
        return record.kind() != Kind.CLOCK && record.kind() != Kind.RETRY;
    }

    /**
     * Leaves a run whose patch this code lacks to the other processes of its store. The delay is random, so that the
     * same process does not claim it each time. Returns null if no process has taken the run for a minute.
     */
    @Nullable
    Halt handOver() {
        long now = execution.now();
        long since = claimedReason.handedOverSince().orElse(now);
        if (now - since > MAX_HANDOVER_MILLIS) {
            return null;
        }
        long due = now + 1 + ThreadLocalRandom.current().nextLong(MAX_HANDOVER_DELAY_MILLIS);
        // The store makes a cancelled run due at once if it is released as waiting, which would skip the delay.
        RunState state = execution.run.cancelled() ? RunState.RUNNING : RunState.WAITING;
        return execution.halt(
                state, due, reasonForRelease(/* unwritten= */ null) + RunReason.HANDED_OVER + since, null);
    }
}
