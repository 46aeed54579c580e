package dev.reknit.workflow.internal.execution;

import dev.reknit.runtime.journal.WorkflowHooks;
import dev.reknit.workflow.RunState;
import dev.reknit.workflow.Workflows;
import dev.reknit.workflow.internal.Misuse;
import dev.reknit.workflow.internal.StoredRecord;
import dev.reknit.workflow.internal.StoredRecord.Kind;
import dev.reknit.workflow.internal.history.MapRecords;
import dev.reknit.workflow.internal.store.CallingThread;
import dev.reknit.workflow.internal.values.Fingerprint;
import dev.reknit.workflow.internal.values.Immutables;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * One call of {@link Workflows#map} or {@link Workflows#forEach}. The body's thread first replays the items that have
 * an outcome. {@link ItemThreads} then execute the others, each as an {@link ItemExecution}.
 *
 * <p>Items start in the order of the list, and one that fails or halts keeps its place among the <i>n</i> that may run.
 * So the items that have ever started are a prefix of the list, in which at most <i>n</i> have not succeeded. After a
 * crash, the longest such prefix is the <em>window</em>: its items may have begun without a record. They are finished
 * even if another item has failed, and are compensated if the run is cancelled. After a failure, the {@link #limit} is
 * stored, so that further crashes do not widen the window.
 *
 * <p>If the step of the first failed item has thrown, its record is copied into the run's own history. An operator's
 * retry and completion therefore treat it like any failed step. A retry removes that copy or sets it aside, and the map
 * then discards the records of all its failed steps.
 */
public final class MapCall {
    private static final int MAX_CONCURRENCY = 1_000;
    private static final int MAX_ITEMS = 1_000_000;

    final Execution execution;
    final MapRecords records;
    final ItemWriter writer;

    private final @Nullable Object[] items;
    private final Function function;
    private final boolean keepsResults;

    /** Whether the function is a reference to a step and the items are immutable, so that a replay may omit its calls. */
    private final boolean isInert;

    private final List<List<StoredRecord>> stored;
    private final @Nullable Object[] results;
    private int window;

    // Guarded by this object while the threads run.
    private final BitSet ended = new BitSet();
    private final NavigableMap<Integer, Failed> failures = new TreeMap<>();
    private final Map<Integer, List<Undo>> undos = new TreeMap<>();
    private final NavigableMap<Integer, Halted> halts = new TreeMap<>();
    private boolean hasCancelledItem;

    /** The number of items that have been handed to a thread, or skipped because they have ended. */
    private int started;

    /** The number of items that may start. */
    private volatile int limit;

    /** The one step whose immutable results all items have returned so far; null before the first item. */
    private @Nullable Operation directStep;

    private boolean isDirect = true;

    /** The application's function, without its types. */
    @FunctionalInterface
    public interface Function {
        @Nullable
        Object apply(@Nullable Object item) throws Exception;
    }

    private record Failed(Throwable failure, ItemExecution item) {}

    private record Halted(Halt stop, ItemExecution item) {}

    /**
     * Implements both calls.
     *
     * @param original the application's function, which {@code function} may adapt
     * @param keepsResults false for {@code forEach}, whose list has only nulls
     */
    public static List<@Nullable Object> run(
            Execution execution,
            List<?> list,
            int concurrency,
            Function function,
            Object original,
            boolean keepsResults) {
        String name = keepsResults ? "Workflows.map" : "Workflows.forEach";
        Objects.requireNonNull(original, "function");
        if (concurrency < 1 || concurrency > MAX_CONCURRENCY) {
            throw Misuse.wrongArgument(
                    "The concurrency of " + name + " is " + concurrency + ". Pass 1 to " + MAX_CONCURRENCY);
        } else if (list.size() > MAX_ITEMS) {
            throw Misuse.wrongArgument(name + " has " + list.size() + " items. Pass at most " + MAX_ITEMS
                    + ", and use Workflows.continueWith for the next page");
        }
        @Nullable Object[] items = list.toArray();
        Fingerprint fingerprint = Fingerprint.of(items);
        StoredRecord setAside = execution.takeSetAside(name, fingerprint);
        if (setAside == null && execution.isLive()) {
            execution.history().reserve(items.length);
        }
        int position = execution.nextPosition(setAside);
        StoredRecord start = execution.replay(position, name, fingerprint);
        boolean isNew = start == null && setAside == null;
        if (start == null) {
            execution.haltIfCancelled();
            byte[] payload = fingerprint.followedBy(
                    ByteBuffer.allocate(Integer.BYTES).putInt(concurrency).array());
            start = execution.append(
                    setAside != null
                            ? execution.copy(setAside)
                            : execution.record(position, Kind.MAP, name, items.length, null, payload));
        } else if (start.kind() == Kind.CANCEL) {
            throw execution.cancel();
        }
        if (start.kind() != Kind.MAP || start.attempt() != items.length) {
            throw execution.blockAsMisfit("its map had " + start.attempt() + " items, and has " + items.length, null);
        }
        boolean isInert =
                WorkflowHooks.isStepReference(original) && Arrays.stream(items).allMatch(Immutables::isValue);
        return new MapCall(execution, position, items, function, keepsResults, isInert).run(concurrency, isNew);
    }

    private MapCall(
            Execution execution,
            int position,
            @Nullable Object[] items,
            Function function,
            boolean keepsResults,
            boolean isInert) {
        this.execution = execution;
        this.items = items;
        this.function = function;
        this.keepsResults = keepsResults;
        this.isInert = isInert;
        records = Objects.requireNonNull(execution.history().mapAt(position));
        stored = records.byItem();
        results = new Object[items.length];
        limit = items.length;
        int finished = (int) stored.stream()
                .filter(each -> each.stream().anyMatch(MapRecords::finishes))
                .count();
        writer = new ItemWriter(execution, records, finished, this::limit);
    }

    private int limit() {
        return limit;
    }

    private List<@Nullable Object> run(int concurrency, boolean isNew) {
        int copiedFailure = skipCopiedFailures();
        try {
            replayEnded();
            if (execution.isLive() && halts.isEmpty()) {
                discardFailuresIfRetried(copiedFailure);
                executeRest(Math.min(concurrency, records.concurrency()), isNew);
            }
        } finally {
            ItemWriter.Written latest = writer.latest();
            if (latest != null) {
                execution.noteItems(latest.record());
            }
            undos.values().forEach(each -> each.forEach(execution.undos::push));
        }
        passOnHalt();
        if (hasCancelledItem || ended.nextClearBit(0) < (execution.isLive() || failures.isEmpty() ? limit : 0)) {
            execution.haltIfCancelled();
            execution.haltIfStopping();
            throw execution.isLive()
                    ? execution.suspend(null)
                    : Mismatches.halt(execution, "an item of its map that has no record");
        }
        if (!failures.isEmpty()) {
            throw fail(failures.firstEntry().getValue(), copiedFailure);
        }
        execution.continueAfterWait(records.start().time());
        return Arrays.stream(results).toList();
    }

    // ---- Replay

    /** Returns the position of the item whose failure the body has last received; 0 if there is none. */
    private int skipCopiedFailures() {
        int position = 0;
        for (StoredRecord next = execution.history().peek();
                next != null
                        && next.kind() == Kind.FAILURE
                        && execution.history().mapAt(next.position()) == records;
                next = execution.history().peek()) {
            position = next.position();
            execution.history().advance();
        }
        return position;
    }

    private void replayEnded() {
        boolean mayOmitCalls = isInert && records.status().isDirect();
        for (int index = 0; index < items.length && halts.isEmpty(); index++) {
            List<StoredRecord> own = stored.get(index);
            if (mayOmitCalls && isDirect && directStep != null) {
                StoredRecord result =
                        own.stream().filter(MapRecords::finishes).findFirst().orElseThrow();
                results[index] = keepsResults ? StepCall.decode(execution, directStep, result) : null;
                ended.set(index);
                stored.set(index, List.of());
            } else if (own.stream().anyMatch(each -> MapRecords.finishes(each) || each.kind() == Kind.CANCEL)) {
                execute(index);
            }
        }
    }

    /** The functions of the failed items have already run, so a new execution has to repeat their steps. */
    private void discardFailuresIfRetried(int copiedFailure) {
        StoredRecord first = failures.isEmpty() ? null : failures.firstEntry().getValue().item.stepFailure;
        if (first != null && first.position() != copiedFailure && execution.isRetried() && !execution.isCancelled()) {
            List<StoredRecord> retries = failures.values().stream()
                    .filter(each -> each.item.stepFailure != null)
                    .map(each -> execution.record(each.item.itemPosition(), Kind.RETRY, "", Execution.EMPTY))
                    .toList();
            limit = items.length;
            writer.appendNow(execution, retries, /* isDirect= */ false);
            throw execution.suspend(null);
        }
    }

    // ---- The remaining items

    private void executeRest(int concurrency, boolean isNew) {
        int unsuccessful = 0;
        IntPredicate hasSucceeded = index -> ended.get(index)
                && !failures.containsKey(index)
                && stored.get(index).isEmpty();
        while (!isNew
                && window < items.length
                && (hasSucceeded.test(window) || unsuccessful++ < records.concurrency())) {
            window++;
        }
        int storedLimit = records.status().limit();
        limit = failures.isEmpty() ? items.length : storedLimit < items.length ? storedLimit : window;
        window = Math.min(window, limit);
        int remaining = limit - ended.get(0, limit).cardinality();
        if (remaining > 0) {
            execution.haltIfOnlyReplaying();
            execution.patches.noteStepBegins();
            ItemThreads.run(execution, Math.min(concurrency, remaining), this::executeNext, this::stop);
        }
        if (halts.isEmpty() && !execution.onlyReplays()) {
            writer.close(isInert && isDirect && failures.isEmpty() && ended.cardinality() == items.length);
        }
    }

    /** Executes an item on this thread, and returns false if none may start. */
    private boolean executeNext() {
        int index;
        synchronized (this) {
            index = ended.nextClearBit(started);
            boolean isWanted = !execution.isCancelled() || index < window;
            if (index >= limit || !isWanted || !halts.isEmpty()) {
                return false;
            }
            started = index + 1;
        }
        execute(index);
        return true;
    }

    private void execute(int index) {
        ItemExecution item =
                new ItemExecution(this, records.firstPosition() + index, stored.get(index), index < window);
        Outcome outcome = null;
        Halt stop = null;
        try {
            outcome = item.call(() -> function.apply(items[index]));
        } catch (Halt thrown) {
            stop = thrown;
        }
        synchronized (this) {
            if (!item.undos.isEmpty()) {
                undos.put(index, List.copyOf(item.undos.reversed()));
            }
            if (outcome != null) {
                noteOutcome(index, item, outcome);
            } else if (Objects.requireNonNull(stop).state == RunState.CANCELLED) {
                hasCancelledItem = true;
                ended.set(index);
            } else {
                halts.put(index, new Halted(stop, item));
            }
        }
    }

    private void noteOutcome(int index, ItemExecution item, Outcome outcome) {
        ended.set(index);
        if (outcome.failure() != null) {
            failures.put(index, new Failed(outcome.failure(), item));
            limit = Math.min(limit, Math.max(started, window));
            return;
        }
        stored.set(index, List.of()); // Frees the heap, and tells a success from a cancelled item.
        results[index] = outcome.value();
        ItemExecution.Returned step = item.returned;
        boolean isValue = step != null && Immutables.isValue(step.value());
        if (step != null && !isValue) {
            execution.noteReturned(step.step(), step.record(), step.value());
        }
        directStep = directStep == null && step != null ? step.step() : directStep;
        isDirect &= step != null
                && step.step() == directStep
                && item.undos.isEmpty()
                && step.step().undo == null
                && (!keepsResults || (isValue && Immutables.isSame(step.value(), outcome.value())));
    }

    /** Starts no further item, and ends the waits for further attempts. */
    private synchronized void stop(Throwable cause) {
        ItemExecution item = new ItemExecution(this, records.firstPosition(), List.of(), /* mayHaveBegun= */ false);
        Halt stop = switch (cause) {
            case InterruptedException _ -> item.suspend(cause);
            case OutOfMemoryError error -> ResumptionLimits.blockForHeap(execution, error);
            default -> execution.block("it cannot be executed", cause);
        };
        halts.putIfAbsent(items.length, new Halted(stop, item));
    }

    synchronized boolean hasHalted() {
        return !halts.isEmpty();
    }

    // ---- The end of the call

    /** Prefers a block, which needs an operator, and then a halt that has a cause for the caller. */
    private void passOnHalt() {
        Halted first = halts.values().stream()
                .min(Comparator.comparingInt(each -> each.stop.state == RunState.BLOCKED
                        ? 0
                        : each.stop.getCause() instanceof InterruptedException
                                ? 1
                                : each.stop.getCause() != null ? 2 : 3))
                .orElse(null);
        if (first != null) {
            execution.bugClassifier.noteUnfinished(first.item.bugClassifier.unfinished());
            execution.unwritten = writer.unwritten();
            throw execution.haltLike(first.stop);
        }
    }

    private RuntimeException fail(Failed first, int copiedFailure) {
        StoredRecord ofStep = first.item.stepFailure;
        if (ofStep != null && ofStep.position() != copiedFailure && execution.isLive()) {
            execution.append(execution.copy(ofStep));
        }
        execution.bugClassifier.adopt(first.item.bugClassifier);
        execution.continueAfterWait(records.start().time());
        return CallingThread.<RuntimeException>rethrow(first.failure);
    }
}
