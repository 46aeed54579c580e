package dev.reknit.workflow.internal.engine;

import dev.reknit.workflow.RunState;
import dev.reknit.workflow.internal.StoredRun;
import dev.reknit.workflow.internal.execution.ChildRetention;
import dev.reknit.workflow.internal.history.RetainedChildren;
import dev.reknit.workflow.internal.history.RetryRules;
import dev.reknit.workflow.internal.operator.Monitoring;
import dev.reknit.workflow.internal.store.RunReason;
import dev.reknit.workflow.internal.store.RunStore;
import dev.reknit.workflow.internal.store.RunStore.Count;
import dev.reknit.workflow.internal.store.RunStore.SlowStep;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The periodic tasks of an engine: waking the runs whose message has arrived, publishing slow steps, purging expired
 * runs, and counting the rest. The counts reveal unserved workflows, and blocked runs to replay. The tasks have their
 * own thread, because counting may read all retained runs.
 *
 * <p>{@link #runBatch} does them at three rates:
 *
 * <ul>
 *   <li>Each call wakes the receivers, runs the {@link QueueDispatcher}, and publishes the slow steps.
 *   <li>Every ten seconds, at {@link #nextPurge}, it purges. After a full batch it asks to be called again at once.
 *   <li>After a complete purge it counts, if this process has changed a run or {@link #nextIdleCount} has come. While
 *       any run is blocked, it always counts, because only a count leads to the replay of that run.
 * </ul>
 *
 * <p>A newly served workflow and the end of the startup each cause a purge and a count at once.
 */
final class Upkeep {
    private static final int BATCH = 500;
    private static final long INTERVAL_MILLIS = 10_000;
    private static final long MAX_IGNORED_SETBACK_MILLIS = 2000;
    private static final long SLOW_STEP_MILLIS = 1000;

    /** How long after the latest registration the application is assumed to serve all its workflows. */
    private static final long STARTUP_MILLIS = 2000;

    /** After the startup, how long a run of an unserved workflow may be overdue before it is reported. */
    private static final long LATE_MILLIS = 60_000;

    /** While this process is idle, each retained run delays the next count by this much, up to a maximum. */
    private static final long IDLE_MILLIS_PER_RUN = 15;

    private static final long COUNTED_RUNS_PER_MILLI = 20;
    private static final long MAX_IDLE_MILLIS = 300_000;

    private final Engine engine;
    private final RunStore store;
    private final Monitoring monitoring;

    /** Wakes the upkeep thread, so that it calls {@link #run} again at once. */
    private final Runnable runAgain;
    /** True from a registration to the first count after {@link #startupEnd}. Until then, more may be served. */
    private final AtomicBoolean starting = new AtomicBoolean();

    private volatile long startupEnd;
    private Set<SlowStep> publishedSteps = Set.of();

    /** Set by {@link #markCountsStale}, and cleared by the next count. */
    private volatile boolean countsAreStale;

    /** By the id of a run that is being replaced, perhaps in a transaction that has yet to commit. */
    private final Map<UUID, RetainedChildren> ofReplaced = new ConcurrentHashMap<>();

    /** The latest time of the store that a batch has seen. */
    private long latestTime;

    private long nextPurge;
    private long nextIdleCount;

    /** A count of a shared store reads each of its runs, so the interval grows with their number. */
    private long earliestCount;

    Upkeep(Engine engine, Monitoring monitoring, Runnable runAgain) {
        this.engine = engine;
        this.monitoring = monitoring;
        this.runAgain = runAgain;
        store = engine.store;
    }

    /** Notes that a workflow was just served, which begins or extends the startup. */
    void expectMoreWorkflows() {
        startupEnd = store.now() + STARTUP_MILLIS;
        starting.set(true);
    }

    /** Notes that this process has started, executed or changed a run. */
    void markCountsStale() {
        if (!countsAreStale) {
            countsAreStale = true;
        }
    }

    /** Releases some children before the first purge that finds their parent gone. */
    void releaseOnceOrphaned(RetainedChildren family) {
        if (!family.children().isEmpty()) {
            ofReplaced.put(family.parent().id(), family);
        }
    }

    /** Forgets when the tasks are due, because the store's time has been put back. */
    synchronized void resetTimes() {
        latestTime = 0;
        nextPurge = 0;
        earliestCount = 0;
        nextIdleCount = 0;
    }

    void run() {
        if (runBatch()) {
            runAgain.run();
        }
    }

    /** Does all that is due, on the calling thread. */
    void runAll() {
        boolean more = true;
        while (more) {
            more = runBatch();
        }
    }

    /** Returns whether more may be due. */
    private synchronized boolean runBatch() {
        if (engine.served.isEmpty()) {
            return false;
        }
        boolean hasWoken = store.inbox().wakeReceivers();
        if (hasWoken) {
            engine.wakeAll();
        }
        boolean hasMore = engine.archive() || hasWoken;
        engine.queues.dispatchPending();
        long now = store.now();
        followClock(now);
        publishSlowSteps(now);
        boolean startupJustEnded = starting.get() && now >= startupEnd;
        // Newly served code may fix blocked runs, so they are replayed at once, whether or not they are due.
        List<ServedWorkflow> newlyServed = engine.served.values().stream()
                .filter(each -> each.isClaiming() && !each.hasReplayedBlocked)
                .toList();
        boolean isUrgent = startupJustEnded || !newlyServed.isEmpty();
        if (now < nextPurge && !isUrgent) {
            return hasMore;
        }
        ofReplaced.values().removeIf(each -> unlessDamaged(() -> each.releaseIfOrphaned(store), false));
        int purgedRuns = unlessDamaged(() -> ChildRetention.purge(store, BATCH), 0);
        if (purgedRuns > 0) {
            markCountsStale();
        }
        int purgedMessages = store.inbox().purge(BATCH);
        if (Math.max(purgedRuns, purgedMessages) == BATCH) {
            return true;
        }
        if (isUrgent || (now >= earliestCount && (countsAreStale || now >= nextIdleCount))) {
            countsAreStale = false;
            nextIdleCount = 0; // Count again after the next purge, unless this count finds no blocked run.
            countAndCheckRuns(now, startupJustEnded, newlyServed);
        }
        nextPurge = now + INTERVAL_MILLIS;
        return engine.queues.sweep() || hasMore;
    }

    /** After the clock was set back, the tasks and the runs that were due at once would wait until it catches up. */
    private void followClock(long now) {
        if (now < latestTime - MAX_IGNORED_SETBACK_MILLIS) {
            // The margin covers the time since the last batch, and the delay after an outage.
            store.bringForward(latestTime + INTERVAL_MILLIS, latestTime - now);
            startupEnd = Math.min(startupEnd, now + STARTUP_MILLIS);
            resetTimes();
            engine.wakeAll();
        }
        latestTime = Math.max(latestTime, now);
    }

    /** Reports an archived run that cannot be read, instead of letting it stop the further tasks. */
    private <T> T unlessDamaged(Supplier<T> task, T otherwise) {
        try {
            return task.get();
        } catch (RuntimeException failure) {
            if (!RunStore.isDamage(failure)) {
                throw failure;
            }
            engine.report(failure);
            return otherwise;
        }
    }

    private void countAndCheckRuns(long now, boolean startupJustEnded, List<ServedWorkflow> newlyServed) {
        List<Count> counts = monitoring.refresh();
        for (Count each : counts) {
            // Each count covers the runs of one workflow version in one state.
            ServedWorkflow version = engine.served.get(each.name() + "#" + each.version());
            if (version == null) {
                checkUnserved(each, counts, startupJustEnded);
            } else if (each.state() == RunState.BLOCKED && version.isClaiming() && !store.isPaused()) {
                replayBlocked(each, newlyServed.contains(version) ? Long.MAX_VALUE : now);
            }
        }
        newlyServed.forEach(each -> each.hasReplayedBlocked = true);
        if (counts.stream().anyMatch(each -> !each.state().hasEnded() && each.state() != RunState.BLOCKED)) {
            engine.checksOwnedRuns = true;
        }
        if (startupJustEnded) {
            starting.set(false);
        }
        long runs = counts.stream().mapToLong(Count::runs).sum();
        earliestCount = store.isShared() ? now + Math.min(MAX_IDLE_MILLIS, runs / COUNTED_RUNS_PER_MILLI) : 0;
        if (counts.stream().noneMatch(each -> each.state() == RunState.BLOCKED)) {
            nextIdleCount = now + Math.min(MAX_IDLE_MILLIS, runs * IDLE_MILLIS_PER_RUN);
        }
    }

    /**
     * Reports the unfinished runs of a workflow that is not served. All such runs are reported at startup; later they
     * are reported only if no other process claims them.
     */
    private void checkUnserved(Count count, List<Count> all, boolean startupJustEnded) {
        boolean late =
                !starting.get() && count.state() != RunState.BLOCKED && store.now() - count.oldestDue() > LATE_MILLIS;
        if (!count.state().hasEnded() && (startupJustEnded || late)) {
            long runs = all.stream()
                    .filter(each -> each.name().equals(count.name())
                            && each.version() == count.version()
                            && !each.state().hasEnded())
                    .mapToLong(Count::runs)
                    .sum();
            monitoring.reportUnserved(count.name(), count.version(), runs);
        }
    }

    /** Resumes the blocked runs that need no operator, such as those whose code did not fit their history. */
    private void replayBlocked(Count blocked, long dueBy) {
        String name = blocked.name();
        List<StoredRun> page = blocked.oldestDue() > dueBy
                ? List.of()
                : store.list(name, RunState.BLOCKED, /* afterName= */ "", /* afterKey= */ "", BATCH);
        while (!page.isEmpty() && !engine.isClosed()) {
            for (StoredRun run : page) {
                if (run.version() == blocked.version()
                        && run.due() <= dueBy
                        && RunReason.of(run).isReplayedAutomatically()) {
                    makeDue(run, name);
                }
            }
            page = store.list(name, RunState.BLOCKED, name, page.getLast().key(), BATCH);
        }
    }

    /** Unblocks a run, unless it has changed meanwhile. */
    private void makeDue(StoredRun run, String workflow) {
        boolean isReset = store.reset(run, RunState.WAITING, store.now(), /* reason= */ "", RetryRules.ALL_RECORDS);
        if (isReset) {
            engine.wake(workflow);
        }
    }

    /** Tells the store which steps have been executing for a while, so that operators can see them. */
    private void publishSlowSteps(long now) {
        Set<SlowStep> slow = engine.served.values().stream()
                .flatMap(each -> each.executions.stream())
                .flatMap(each -> Stream.ofNullable(each.step()))
                .filter(each -> now - each.since() >= SLOW_STEP_MILLIS)
                .collect(Collectors.toUnmodifiableSet());
        if (!slow.equals(publishedSteps)) {
            store.index().publish(slow);
            publishedSteps = slow;
        }
    }

    void close() {
        monitoring.close();
    }
}
