package dev.reknit.workflow.internal;

import dev.reknit.runtime.durable.check.CheckReport;
import dev.reknit.runtime.durable.check.RecoveryCheck;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.KeyProvider;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.runtime.store.Stores;
import dev.reknit.workflow.RunState;
import dev.reknit.workflow.internal.engine.ServedWorkflow;
import dev.reknit.workflow.internal.execution.Execution;
import dev.reknit.workflow.internal.execution.Halt;
import dev.reknit.workflow.internal.history.Replay;
import dev.reknit.workflow.internal.store.RunReason;
import dev.reknit.workflow.internal.testing.MockedSteps;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Checks before a deployment that the unfinished runs of a folder store would resume with the current code. Replays
 * each history, without executing a step or writing to the store. Not thread-safe.
 */
final class UnfinishedRuns {
    private static final int MAX_SHOWN = 5;

    /** The runs that would not resume, by the reason. */
    private final Map<String, List<String>> stuck = new TreeMap<>();

    /** The runs for which {@code Workflows.patched} returns false, by the name of the patch. */
    private final Map<String, List<String>> oldBranches = new TreeMap<>();

    private @Nullable Throwable firstCause;

    private UnfinishedRuns() {}

    /** Throws if a run would not resume. Otherwise returns, for each patch, the runs that take its old branch. */
    static Map<String, List<String>> replay(Path store, @Nullable KeyProvider keys) throws IOException {
        UnfinishedRuns runs = new UnfinishedRuns();
        CheckReport report = new CheckReport(List.of());
        try (Folder files = RecoveryCheck.pin(store)) {
            new RecoveryCheck(List.of(RunShard.class), _ -> null, Stores.DEFAULT, report)
                    .read(files, keys, shard -> runs.replayShard((RunShard) shard));
        }
        if (report.hasRejected()) {
            throw new StoreException(
                    "The runs in " + store + " cannot be read. Use the version of Reknit that has written them", null);
        }
        if (!runs.stuck.isEmpty()) {
            throw new AssertionError("Runs in " + store + " would not resume:" + runs.describe(), runs.firstCause);
        }
        runs.oldBranches.values().forEach(Collections::sort);
        return runs.oldBranches;
    }

    private void replayShard(RunShard shard) {
        List<StoredRun> all = new ArrayList<>();
        shard.forEach(all::add); // A body must not run within a method of the shard, which is a checkpointed call.
        for (StoredRun each : all) {
            if (!each.state().hasEnded()) {
                replayRun(each, shard.history(each));
            }
        }
    }

    private void replayRun(StoredRun run, List<StoredRecord> history) {
        ServedWorkflow served = Engines.served()
                .filter(each -> each.operation.versionedName().equals(run.workflow()))
                .findAny()
                .orElse(null);
        if (served == null) {
            add(stuck, "version " + run.version() + " is not served; keep its method, and call Workflows.serve", run);
            return;
        }
        Execution.Verified replayed =
                new Execution(served, asClaimed(run, served), /* background= */ false).verify(history);
        Execution execution = replayed.execution();
        Halt stop = replayed.stop();
        execution.patches.forEachDeclined(patch -> add(oldBranches, patch, run));
        // A run that is already blocked for the same cause is no problem of the new code.
        boolean wasBlockedAlready = run.state() == RunState.BLOCKED
                && (run.reason().equals(stop.reason)
                        || isBlockedByStep(execution.bugClassifier.blockingStep(), history)
                        || isBlockedByChild(stop, history));
        if (stop.state == RunState.BLOCKED && !wasBlockedAlready) {
            add(stuck, MockedSteps.of(execution).explain(stop), run);
            firstCause = firstCause == null ? stop.getCause() : firstCause;
        }
    }

    /** Returns whether the step at a position has blocked the run, however its reason is worded. 0 is no step. */
    private static boolean isBlockedByStep(int step, List<StoredRecord> history) {
        StoredRecord block = new Replay(history).lastBlock();
        return step != 0 && block != null && block.position() == step;
    }

    /**
     * Returns whether a child's exception blocks the run again. Compares the classes of the exceptions, because the
     * reason that an earlier release (commit cbcd321e) stored names no child.
     */
    private static boolean isBlockedByChild(Halt stop, List<StoredRecord> history) {
        StoredRecord block = new Replay(history).lastBlock();
        Throwable cause = stop.getCause();
        return new RunReason(stop.reason).isBlockedByChild()
                && block != null
                && cause != null
                && block.error().equals(cause.getClass().getName());
    }

    /**
     * Returns the run as the next process would claim it. {@code Workflows.patched} depends on the number of claims,
     * and on the list of patches that each claim puts before the reason.
     */
    private static StoredRun asClaimed(StoredRun run, ServedWorkflow by) {
        return run.changed(run.state(), run.due(), run.epoch() + 1, run.claims() + 1, by.patchMark + run.reason());
    }

    private static void add(Map<String, List<String>> groups, String group, StoredRun run) {
        groups.computeIfAbsent(group, _ -> new ArrayList<>()).add(run.name() + " " + run.key());
    }

    private String describe() {
        StringBuilder text = new StringBuilder();
        stuck.forEach((reason, runs) -> text.append("\n")
                .append(String.join(
                        ", ", runs.stream().sorted().limit(MAX_SHOWN).toList()))
                .append(runs.size() > MAX_SHOWN ? " and " + (runs.size() - MAX_SHOWN) + " more: " : ": ")
                .append(reason));
        return text.toString();
    }
}
