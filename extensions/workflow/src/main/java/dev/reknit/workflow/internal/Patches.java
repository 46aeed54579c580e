package dev.reknit.workflow.internal;

import dev.reknit.workflow.RunState;
import dev.reknit.workflow.internal.StoredRecord.Kind;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The patches of one execution. Only a patch that the run has taken is recorded. A run that has passed the call without
 * such a record has not taken it, so its history also fits the code from before the patch.
 *
 * <p>This class also tracks whether the run is certainly between two steps. If it is not, older code may have begun the
 * step that follows the call, without a record. The run must then repeat that step with the same key, and so cannot
 * take the patch.
 */
final class Patches {
    private static final String PREFIX = "patch ";

    /** Begins the reason of a run that was released between two steps. */
    private static final String BETWEEN_STEPS = "between steps";

    /** Begins the reason of a run that was released while a step may have been in progress. */
    private static final String IN_STEP = "in a step";

    private static final int BLOCKED_BETWEEN_STEPS = -1;

    /** Precedes, in the reason of a run, the time since which no process has had the code for its patch. */
    private static final String HANDED_OVER = "; handed over since ";

    private static final long MAX_HANDOVER_MILLIS = 60_000;
    private static final long MAX_HANDOVER_DELAY_MILLIS = 1000;

    private final Execution execution;
    private final Map<String, Boolean> answers = new HashMap<>();
    private volatile boolean betweenSteps;

    Patches(Execution execution, StoredRun run) {
        this.execution = execution;
        betweenSteps = run.epoch() <= 1 || (isFirstClaim(run) && run.reason().startsWith(BETWEEN_STEPS));
    }

    /** Returns false if an owner has died since the run was released. */
    private static boolean isFirstClaim(StoredRun run) {
        return run.claims() <= 1;
    }

    /** Takes over from the record with which the run was blocked, unless it has been executed since. */
    void continueAfter(StoredRecord block) {
        betweenSteps |= block.attempt() == BLOCKED_BETWEEN_STEPS
                && isFirstClaim(execution.run)
                && !execution.run.reason().startsWith(IN_STEP);
    }

    /** Returns the attempt number for a record that blocks the run. */
    int markOfBlock() {
        return betweenSteps ? BLOCKED_BETWEEN_STEPS : 0;
    }

    /** Implements {@link dev.reknit.workflow.Workflows#patched(String, boolean)}. */
    boolean isPatched(String patch, boolean enabled) {
        execution.checkHalt();
        Boolean known = answers.get(patch);
        if (known != null) {
            return known;
        }
        String name = PREFIX + patch;
        boolean taken = execution.isLive() ? enabled && betweenSteps : execution.isNext(Kind.PATCH, name);
        answers.put(patch, taken);
        if (enabled && !taken && execution.isLive()) {
            execution.checkLive();
            execution.engine.environment.publish(
                    WorkflowCode.WORKFLOW_PATCH_SKIPPED.with(execution.run.name(), execution.run.key(), patch));
        }
        if (taken) {
            int before = execution.position();
            int position = execution.nextPosition();
            execution.waits.carryTimeout(before, position);
            StoredRecord record = execution.replay(position, name, null);
            if (record == null) {
                record = execution.append(execution.record(position, Kind.PATCH, name, 0, null, new byte[0]));
            }
            execution.continueAfterWait(record.time());
        }
        return taken;
    }

    /** Passes on the names of the patches whose old branch the run has taken. */
    void forEachDeclined(Consumer<String> to) {
        answers.keySet().stream()
                .filter(each -> Boolean.FALSE.equals(answers.get(each)))
                .forEach(to);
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
        return betweenSteps || (unwritten != null && isProgress(unwritten)) ? BETWEEN_STEPS : IN_STEP;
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
        String before = execution.run.reason();
        int at = before.indexOf(HANDED_OVER);
        long now = execution.now();
        long since = at < 0 ? now : Long.parseLong(before.substring(at + HANDED_OVER.length()));
        if (now - since > MAX_HANDOVER_MILLIS) {
            return null;
        }
        long due = now + 1 + ThreadLocalRandom.current().nextLong(MAX_HANDOVER_DELAY_MILLIS);
        // A cancelled run that waits would be due at once.
        RunState state = execution.run.cancelled() ? RunState.RUNNING : RunState.WAITING;
        return execution.halt(state, due, reason(null) + HANDED_OVER + since, null);
    }
}
