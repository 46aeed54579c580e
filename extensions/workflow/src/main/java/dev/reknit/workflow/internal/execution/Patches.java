package dev.reknit.workflow.internal.execution;

import dev.reknit.workflow.RunState;
import dev.reknit.workflow.internal.StoredRecord;
import dev.reknit.workflow.internal.StoredRecord.Kind;
import dev.reknit.workflow.internal.StoredRun;
import dev.reknit.workflow.internal.WorkflowCode;
import dev.reknit.workflow.internal.history.PatchMarks;
import dev.reknit.workflow.internal.history.WaitRecords;
import dev.reknit.workflow.internal.store.RunReason;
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
 * <p>This knowledge passes from owner to owner in {@link StoredRun#reason}, where a <em>mark</em> lists the patches of
 * one owner's code. {@link #markWith} supplies the reason for each record, {@link #reason(StoredRecord)} that for a
 * release, and the next execution's constructor reads it.
 */
public final class Patches {
    private static final String PREFIX = "patch ";

    private static final int BLOCKED_BETWEEN_STEPS = -1;

    private static final long MAX_HANDOVER_MILLIS = 60_000;
    private static final long MAX_HANDOVER_DELAY_MILLIS = 1000;

    private final Execution execution;
    private final Map<String, Boolean> answers = new HashMap<>();
    private final String ownMark;
    /** The reason that the run had when it was claimed. */
    private final RunReason reason;

    /** The patches common to all owners that may have begun a step since the latest record; empty if one is unknown. */
    private final Set<String> patchesOfAllOwners = new HashSet<>();

    /** Whether it is certain that no step has begun without a record. Entering a step clears it; progress sets it. */
    private volatile boolean betweenSteps;

    Patches(Execution execution, String ownMark) {
        this.execution = execution;
        this.ownMark = ownMark;
        reason = RunReason.of(execution.run);
        // Each claim raises both the epoch and the count of claims, but a record or release resets the latter.
        boolean isNewRun = execution.run.epoch() <= Math.max(1, execution.run.claims());
        inferFromEarlierOwners(isNewRun || reason.isBetweenSteps());
    }

    /**
     * Derives {@link #betweenSteps} and {@link #patchesOfAllOwners} from the stored run. The argument says whether no
     * step was in progress at the run's latest record or release, from which {@link StoredRun#claims} counts.
     */
    private void inferFromEarlierOwners(boolean wasBetweenSteps) {
        StoredRun run = execution.run;
        // One claim is this execution's own. Any other is that of an owner that has died, perhaps within a step.
        betweenSteps |= wasBetweenSteps && run.claims() <= 1;
        List<Set<String>> marks = PatchMarks.in(reason);
        // Each claim must have left a mark, and so must the owner before them if it may have begun a step.
        int owners = wasBetweenSteps ? run.claims() : run.claims() + 1;
        if (!marks.isEmpty() && marks.size() >= owners) {
            patchesOfAllOwners.addAll(marks.get(0));
            marks.forEach(patchesOfAllOwners::retainAll);
        }
    }

    /**
     * Handles the two cases in which the latest record, instead of the reason, shows that the run was released between
     * steps: it was blocked there, or release 965233e2 has released it for a sleep.
     */
    void continueAfter(StoredRecord last) {
        if (last.kind() == Kind.BLOCK && last.position() == 0) {
            inferFromEarlierOwners(last.attempt() == BLOCKED_BETWEEN_STEPS && !reason.isInStep());
        } else if (last.kind() == Kind.SLEEP) {
            long due = WaitRecords.dueIn(last);
            boolean wasReleasedForSleep =
                    reason.withoutMarks().isEmpty() && execution.run.due() == due && last.time() < due;
            inferFromEarlierOwners(wasReleasedForSleep);
        }
    }

    // ---- Answering the body

    /** Implements {@link dev.reknit.workflow.Workflows#patched(String, boolean)}. */
    public boolean isPatched(String patch, boolean enabled) {
        execution.checkHalt();
        Boolean known = answers.get(patch);
        if (known != null) {
            return known;
        }
        String name = PREFIX + patch;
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
        int before = execution.position();
        int position = execution.nextPosition();
        execution.waits.carryTimeout(before, position);
        StoredRecord record = execution.replay(position, name, null);
        if (record == null) {
            record = execution.append(execution.record(position, Kind.PATCH, name, 0, null, new byte[0]));
        }
        execution.continueAfterWait(record.time());
    }

    private void reportSkipped(String patch) {
        execution.checkLive();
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

    /** Returns the {@linkplain PatchMarks mark}, a list of patches, to store with a record. */
    String markWith(StoredRecord record) {
        return betweenSteps || isProgress(record) ? ownMark : PatchMarks.of(patchesOfAllOwners);
    }

    /** Returns the {@code attempt} of a {@code BLOCK} record, which stores whether the run is between steps. */
    int betweenStepsFlag() {
        return betweenSteps ? BLOCKED_BETWEEN_STEPS : 0;
    }

    void setBetweenSteps(boolean value) {
        betweenSteps = value;
    }

    /**
     * Returns the reason to store for a run that is released for no other reason.
     *
     * @param unwritten the record that is written with the release
     */
    String reason(@Nullable StoredRecord unwritten) {
        return betweenSteps || (unwritten != null && isProgress(unwritten))
                ? RunReason.BETWEEN_STEPS
                : RunReason.IN_STEP + PatchMarks.of(patchesOfAllOwners);
    }

    /** Returns whether a record shows that no step is in progress. */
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
        long since = reason.handedOverSince().orElse(now);
        if (now - since > MAX_HANDOVER_MILLIS) {
            return null;
        }
        long due = now + 1 + ThreadLocalRandom.current().nextLong(MAX_HANDOVER_DELAY_MILLIS);
        // A cancelled run that waits would be due at once.
        RunState state = execution.run.cancelled() ? RunState.RUNNING : RunState.WAITING;
        return execution.halt(state, due, reason(null) + RunReason.HANDED_OVER + since, null);
    }
}
