package dev.reknit.workflow.internal.engine;

import dev.reknit.workflow.RunProgress;
import dev.reknit.workflow.RunProgress.Activity;
import dev.reknit.workflow.internal.StoredRecord;
import dev.reknit.workflow.internal.StoredRecord.Kind;
import dev.reknit.workflow.internal.StoredRun;
import dev.reknit.workflow.internal.history.MapRecords;
import dev.reknit.workflow.internal.history.Replay;
import dev.reknit.workflow.internal.history.UnreadMessages;
import dev.reknit.workflow.internal.history.WaitRecords;
import dev.reknit.workflow.internal.operator.RunViews;
import dev.reknit.workflow.internal.store.RunStore;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Derives the {@link RunProgress} of a run from its history. */
final class Progress {
    private Progress() {}

    static RunProgress of(Engine engine, StoredRun run) {
        RunStore store = engine.store;
        RunStore.Row row = store.index().find(run.name(), run.key());
        List<StoredRecord> history = store.index().records(run);
        List<String> steps = new Replay(history).completedSteps();
        List<RunStore.Message> ofRun = UnreadMessages.among(store.inbox().list(run.name(), run.key()), history);
        List<String> unread = UnreadMessages.withQueued(ofRun, store, run.name(), run.key()).stream()
                .map(RunStore.Message::topic)
                .toList();
        if (row == null || history.isEmpty()) { // The run has expired just now.
            return new RunProgress(Activity.STOPPED, "", Optional.empty(), steps, unread);
        }
        if (!row.run().isActive()) {
            return new RunProgress(
                    Activity.STOPPED, failedStep(history.getLast(), history), Optional.empty(), steps, unread);
        }
        StoredRecord last = RunViews.beforeBlocks(history, history.getLast());
        Optional<String> executingStep = engine.served.values().stream()
                .flatMap(each -> each.executions.stream())
                .filter(each -> each.run.id().equals(run.id()))
                .flatMap(each -> Stream.ofNullable(each.step()))
                .findAny()
                .or(() -> Optional.ofNullable(row.step()))
                .map(RunStore.SlowStep::name);
        long due = switch (last.kind()) {
            case SLEEP, AWAIT -> WaitRecords.dueIn(last);
            // The time of the next attempt follows the fingerprint of the step's arguments.
            case ATTEMPT -> ByteBuffer.wrap(last.payload()).getLong(last.valueOffset());
            default -> Long.MIN_VALUE;
        };
        if (executingStep.isPresent() || due <= store.now()) {
            Activity activity = row.owner().isEmpty() ? Activity.QUEUED : Activity.EXECUTING;
            return new RunProgress(
                    activity, executingStep.orElse(MapRecords.progress(last)), Optional.empty(), steps, unread);
        }
        Optional<Instant> until = Optional.of(Instant.ofEpochMilli(due));
        return switch (last.kind()) {
            case SLEEP -> new RunProgress(Activity.SLEEPING, "", until, steps, unread);
            case ATTEMPT -> new RunProgress(Activity.RETRYING, last.name(), until, steps, unread);
            default ->
                new RunProgress(
                        Activity.RECEIVING, last.name().substring(StoredRun.RECEIVING.length()), until, steps, unread);
        };
    }

    /** Names the step or child that has stopped a run. The last record has a position only if a step has blocked it. */
    private static String failedStep(StoredRecord last, List<StoredRecord> history) {
        return last.position() == 0
                ? RunViews.origin(last)
                : history.stream()
                        .filter(each -> last.kind() == Kind.BLOCK
                                && each.kind() == Kind.FAILURE
                                && each.position() == last.position())
                        .map(StoredRecord::name)
                        .findFirst()
                        .orElse("");
    }
}
