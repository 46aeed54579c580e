package dev.reknit.workflow.internal.testing;

import dev.reknit.runtime.time.Scheduler;
import dev.reknit.runtime.time.Simulation;
import dev.reknit.workflow.RunState;
import dev.reknit.workflow.internal.StoredRecord;
import dev.reknit.workflow.internal.StoredRun;
import dev.reknit.workflow.internal.execution.TestSupport.Ended;
import dev.reknit.workflow.internal.history.PublishRecords;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Connects an engine to the virtual time of a test. The test calls {@link #poll} to start the due runs, and to learn
 * when the next is due. The engine's poller thread does that work, because the test's thread may be in a transaction.
 * Thread-safe.
 */
final class SimulatedRuns implements Simulation.Source {
    /** Limits the wait for a poller that itself waits for the time, because its store is unavailable. */
    private static final long MAX_POLL_SECONDS = 30;

    private final Runnable wakePoller;
    private final Scheduler.Cancellable registration;
    private final ConcurrentLinkedQueue<CompletableFuture<Long>> polls = new ConcurrentLinkedQueue<>();

    /** The outcomes of ended runs, because one advance of the time may both end a run and purge it from the store. */
    private final Map<UUID, Ended> ended = new ConcurrentHashMap<>();

    private volatile boolean closed;

    SimulatedRuns(Simulation simulation, Runnable wakePoller) {
        this.wakePoller = wakePoller;
        registration = simulation.add(this);
    }

    @Override
    public long poll() {
        CompletableFuture<Long> answer = new CompletableFuture<>();
        polls.add(answer);
        wakePoller.run();
        return closed
                ? Long.MAX_VALUE
                : answer.completeOnTimeout(Long.MAX_VALUE, MAX_POLL_SECONDS, TimeUnit.SECONDS)
                        .join();
    }

    /** Answers the pending polls. The task starts all due runs, and returns the nanoseconds until the next is due. */
    void answer(LongSupplier task) {
        for (CompletableFuture<Long> each = polls.poll(); each != null; each = polls.poll()) {
            long nanos = Long.MAX_VALUE;
            try {
                nanos = task.getAsLong();
            } finally {
                each.complete(nanos);
            }
        }
    }

    void remember(
            StoredRun run, RunState state, long expires, String reason, StoredRecord last, List<StoredRecord> history) {
        StoredRun row = run.changed(state, expires, run.epoch(), /* claims= */ 0, reason);
        ended.put(
                run.id(),
                new Ended(row, last, PublishRecords.latest(history).stream().toList()));
    }

    /** Returns a run that has ended in this process and has expired since; null for any other run. */
    @Nullable
    Ended expired(StoredRun run, long now) {
        Ended found = ended.get(run.id());
        return found != null && found.run().due() <= now ? found : null;
    }

    void close() {
        closed = true;
        registration.cancel();
        answer(() -> Long.MAX_VALUE);
    }
}
