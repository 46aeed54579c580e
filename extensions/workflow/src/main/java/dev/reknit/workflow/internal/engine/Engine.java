package dev.reknit.workflow.internal.engine;

import dev.reknit.Workflow;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.context.Contexts;
import dev.reknit.runtime.event.Event;
import dev.reknit.runtime.internal.ExitHook;
import dev.reknit.runtime.internal.LoggedFailure;
import dev.reknit.runtime.time.Daemons;
import dev.reknit.runtime.time.Simulation;
import dev.reknit.runtime.time.SystemTime;
import dev.reknit.workflow.internal.FencedException;
import dev.reknit.workflow.internal.StoredRecord;
import dev.reknit.workflow.internal.StoredRun;
import dev.reknit.workflow.internal.execution.Halt;
import dev.reknit.workflow.internal.execution.RunOwner;
import dev.reknit.workflow.internal.execution.StepRepeats;
import dev.reknit.workflow.internal.execution.TestSupport;
import dev.reknit.workflow.internal.history.RetainedChildren;
import dev.reknit.workflow.internal.operator.Monitoring;
import dev.reknit.workflow.internal.operator.RunDurations;
import dev.reknit.workflow.internal.store.CallingThread;
import dev.reknit.workflow.internal.store.RunReason;
import dev.reknit.workflow.internal.store.RunStore;
import dev.reknit.workflow.internal.store.WorkflowCode;
import dev.reknit.workflow.internal.values.Credentials;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The background work for one store: claims due runs for the {@link Workers} of each workflow, and runs the
 * {@link Upkeep}. Thread-safe.
 *
 * <p>It has two threads of its own. Each works once in every poll interval, or earlier if its semaphore is released:
 *
 * <ul>
 *   <li>The poller runs {@link #dispatch}. It claims no more runs than the workers have free slots for, and a worker
 *       then executes each run until it ends or halts. {@link #wake} announces the runs that this process has made due;
 *       the periodic claim finds all others.
 *   <li>The upkeep thread does the periodic tasks, so that they do not delay a claim.
 * </ul>
 *
 * <p>A direct call of a workflow executes on the caller's thread instead of a worker. Either kind of execution calls
 * back through {@link RunOwner}, for example to {@link #release} a run that has halted.
 */
public final class Engine implements RunOwner {
    /** Each run that waits on its thread lengthens {@link #refreshMillis} by this much, to limit the store's load. */
    private static final long REFRESH_MILLIS_PER_RUN = 10;

    /** How long a shutdown waits for the steps in progress. */
    public static final long DRAIN_NANOS = TimeUnit.SECONDS.toNanos(30);

    final Environment environment;
    public final RunStore store;
    public final WorkflowSettings settings;
    /** The workflow versions that the application has passed to {@code Workflows.serve}, by {@code name#version}. */
    public final Map<String, ServedWorkflow> served = new ConcurrentHashMap<>();

    private final StepRepeats stepRepeats = new StepRepeats();

    /** Null unless a test controls the time. */
    public final @Nullable Simulation simulation;

    private final String name;
    private final TestSupport tests;
    private final Upkeep upkeep;
    private final RunDurations durations;
    final QueueDispatcher queues;

    /** A permit makes the poller work at once. {@link #upkeepWakeups} does the same for the upkeep thread. */
    private final Semaphore pollerWakeups = new Semaphore(0);

    private final Semaphore upkeepWakeups = new Semaphore(0);
    /** The workers by the name of their workflow, without a version. */
    private final Map<String, Workers> workers = new ConcurrentHashMap<>();

    /** The poller and the upkeep thread. */
    private final List<Thread> threads;

    /**
     * The <em>suspect</em> that is executing: a run that was claimed several times without progress, and may be
     * crashing its processes. Only one executes at a time, so that a crash is not counted against a second suspect.
     */
    private final AtomicReference<@Nullable StoredRun> suspect = new AtomicReference<>();

    /** The exit hook, which is needed because a shared store has no hook of its own until it holds an object. */
    private final @Nullable ExitHook atExit;

    /** The latch of each caller that awaits a run, with the id of that run. {@link #signal} opens them. */
    private final Map<CountDownLatch, UUID> watchers = new ConcurrentHashMap<>();

    /** The messages whose senders wait for a reply. */
    final Set<PendingRequest> pendingRequests = ConcurrentHashMap.newKeySet();

    /**
     * Runs that this process owns without executing them, because the store failed. No process can claim such a run
     * while its owner lives, so each {@link #dispatch} tries its release again.
     */
    private final Map<StoredRun, Halt> unreleased = new ConcurrentHashMap<>();

    /**
     * The id of each run for which a thread answers, by a token of that thread. A direct caller adds its entry before
     * it becomes the owner, and the poller before its next round. Removing an entry needs no heap.
     */
    final Map<Object, UUID> attended = new ConcurrentHashMap<>();

    /** Set by the upkeep to have the poller call {@link #releaseDropped}. */
    volatile boolean checksOwnedRuns;

    private volatile boolean closed;

    /** When the poller last made its periodic claim. */
    private long lastPoll = System.nanoTime();

    // The last claim, until all its runs have started. Used only by the poller.
    private Map<String, ServedWorkflow> claimedVersions = Map.of();
    private List<StoredRun> claimed = List.of();
    private int nextToStart;

    public Engine(
            String name,
            RunStore store,
            WorkflowSettings settings,
            Environment environment,
            Function<Engine, TestSupport> support) {
        this.name = name;
        this.store = store;
        this.environment = environment;
        this.settings = settings;
        queues = new QueueDispatcher(this);
        durations = new RunDurations(name, environment);
        upkeep = new Upkeep(this, new Monitoring(name, store, environment), upkeepWakeups::release);
        simulation = environment.clock().simulation().orElse(null);
        tests = support.apply(this);
        atExit = environment == Environment.system()
                ? ExitHook.add("reknit-workflow-end", () -> drain(List.copyOf(served.values())))
                : null;
        threads = List.of(
                thread("poller", Daemons.supervised(() -> repeatUntilClosed(pollerWakeups, this::poll))),
                thread("upkeep", Daemons.supervised(() -> repeatUntilClosed(upkeepWakeups, upkeep::run))));
        threads.forEach(Thread::start);
    }

    // ---- Polling, claiming and starting runs

    private Thread thread(String role, Runnable task) {
        return Daemons.create("reknit-workflow-" + role, () -> {
            Environment.Binding binding = CallingThread.bind(environment);
            try (binding) {
                task.run();
            }
        });
    }

    private void repeatUntilClosed(Semaphore signals, Runnable task) {
        while (!closed) {
            try {
                boolean _ = signals.tryAcquire(POLL_NANOS, TimeUnit.NANOSECONDS);
                signals.drainPermits();
                if (!closed) {
                    task.run();
                }
            } catch (InterruptedException | RuntimeException | Error failure) {
                report(failure);
            }
        }
    }

    /** Adds a version of a workflow. All versions share their threads, and the newest sets the limit. */
    public void add(ServedWorkflow version) {
        String workflow = version.operation.name();
        Workers pool = workers.computeIfAbsent(
                workflow, _ -> new Workers(task -> thread("worker", task), pollerWakeups::release, simulation));
        // Each claim stores the names of this code's patches with the run. After a crash, they tell the next owner
        // whether Workflows.patched may return true.
        store.markClaims(version.operation.versionedName(), version.patchMark);
        served.put(version.operation.versionedName(), version);
        int limit = served.values().stream()
                .filter(each -> each.operation.name().equals(workflow))
                .map(each -> each.operation.workflow())
                .max(Comparator.comparingInt(Workflow::version))
                .map(Workflow::concurrency)
                .orElse(0);
        // A limit that the workflow declares also counts the runs that wait on their threads.
        boolean isDeclared = limit > 0;
        pool.limit(isDeclared ? limit : settings.concurrency(), /* includesWaiting= */ isDeclared);
        upkeep.expectMoreWorkflows();
    }

    /** One round of the poller. If a test in virtual time has asked for the due runs, answers that first. */
    private void poll() {
        tests.answer(this::startAllDue);
        dispatch();
    }

    /** Does all that is due in virtual time, and returns the nanoseconds until the next run is due. */
    private long startAllDue() {
        upkeep.runAll();
        workers.values().forEach(each -> each.mayHaveDueRuns.set(true));
        dispatch();
        long due = store.nextDue(served.entrySet().stream()
                .filter(each -> each.getValue().isClaiming())
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet()));
        return due == Long.MAX_VALUE ? due : TimeUnit.MILLISECONDS.toNanos(due - store.now());
    }

    /**
     * Finishes an interrupted claim, repeats failed releases, and claims due runs. Each workflow that may have a
     * backlog gets a separate claim, so that its older runs do not hide the runs of other workflows. The remaining
     * workflows share one claim in each poll interval.
     */
    private void dispatch() {
        startClaimed();
        unreleased.forEach(this::release);
        if (checksOwnedRuns) {
            checksOwnedRuns = false;
            releaseDropped();
        }
        Map<Workers, Map<String, ServedWorkflow>> ready = claimingVersionsByPool();
        boolean isPollDue = System.nanoTime() - lastPoll >= POLL_NANOS;
        Map<String, ServedWorkflow> withoutBacklog = new HashMap<>();
        ready.forEach((pool, versions) -> {
            int free = pool.free();
            if (free == 0) {
                // With this flag, the next worker that frees a slot wakes the poller.
                pool.mayHaveDueRuns.set(true);
            } else if (pool.mayHaveDueRuns.getAndSet(false)) {
                claimFairly(pool, versions, free);
            } else {
                withoutBacklog.putAll(versions);
            }
        });
        if (isPollDue) {
            lastPoll = System.nanoTime();
            // All claimed runs may belong to the same workflow, so the fewest free slots set the limit.
            withoutBacklog.values().stream()
                    .mapToInt(each -> workersOf(each).free())
                    .min()
                    .ifPresent(free -> claimAndStart(withoutBacklog, free));
        }
    }

    /**
     * Releases the runs that this process owns although no thread answers for them. An error can drop a run anywhere,
     * also in the handling of an earlier error, and nobody claims a run while its owner lives.
     */
    private void releaseDropped() {
        List<StoredRun> owned = store.owned();
        // An execution that has ended by now has released its run, which fences the release below, or has postponed it.
        Set<UUID> known = new HashSet<>(attended.values());
        unreleased.keySet().forEach(each -> known.add(each.id()));
        for (StoredRun run : owned) {
            ServedWorkflow version = served.get(run.workflow());
            if (version != null && version.isClaiming() && !known.contains(run.id())) {
                Halt crash = new Halt(run.state(), store.now(), RunReason.IN_STEP, null, null);
                if (release(run, crash)) {
                    environment.publish(WorkflowCode.WORKFLOW_RUN_RECOVERED.with(run.name(), run.key()));
                }
            }
        }
        workers.values().forEach(each -> each.mayHaveDueRuns.set(true));
    }

    /**
     * Groups the versions that this process executes by the workers of their workflow, and then by
     * {@code name#version}.
     */
    private Map<Workers, Map<String, ServedWorkflow>> claimingVersionsByPool() {
        Map<Workers, Map<String, ServedWorkflow>> ready = new HashMap<>();
        served.forEach((version, each) -> {
            if (each.isClaiming()) {
                ready.computeIfAbsent(workersOf(each), _ -> new HashMap<>()).put(version, each);
            }
        });
        return ready;
    }

    private void claimFairly(Workers pool, Map<String, ServedWorkflow> versions, int free) {
        if (!Contexts.hasTenants()) {
            claimAndStart(versions, free);
            return;
        }
        int started = 0;
        Map<String, Integer> shares = pool.shares().divide(store, versions.keySet(), free);
        for (Map.Entry<String, Integer> each : shares.entrySet()) {
            started += start(
                    versions, store.claim(versions.keySet(), each.getKey(), each.getValue(), suspect.get() == null));
        }
        if (started == 0 && !shares.isEmpty()) {
            claimAndStart(versions, free); // Those tenants have only runs that cannot be claimed now.
        } else if (started > 0) {
            pool.mayHaveDueRuns.set(true);
            pollerWakeups.release();
            upkeep.markCountsStale();
        }
    }

    private void claimAndStart(Map<String, ServedWorkflow> versions, int limit) {
        List<StoredRun> runs =
                limit == 0 ? List.of() : store.claim(versions.keySet(), limit, /* oneSuspect= */ suspect.get() == null);
        if (start(versions, runs) == limit) { // More runs may be due.
            versions.values().forEach(each -> wake(each.operation.name()));
        }
    }

    private int start(Map<String, ServedWorkflow> versions, List<StoredRun> runs) {
        claimedVersions = versions;
        claimed = runs;
        startClaimed();
        return runs.size();
    }

    /** Starts the runs of the last claim. If heap or threads run out, the next dispatch starts the rest. */
    private void startClaimed() {
        for (; nextToStart < claimed.size(); nextToStart++) {
            StoredRun run = claimed.get(nextToStart);
            ServedWorkflow workflow = Objects.requireNonNull(claimedVersions.get(run.workflow()));
            attended.put(run, run.id());
            Workers pool = workersOf(workflow);
            pool.execute(run, tests.inBackground(prepareExecution(run, workflow)), () -> {
                attended.remove(run);
                clearSuspect(run);
            });
        }
        claimedVersions = Map.of();
        claimed = List.of();
        nextToStart = 0;
    }

    private Workers workersOf(ServedWorkflow workflow) {
        return Objects.requireNonNull(workers.get(workflow.operation.name()));
    }

    /** Returns the task that executes a claimed run. If the run is a suspect, notes that before the next claim. */
    private Runnable prepareExecution(StoredRun run, ServedWorkflow workflow) {
        if (run.claims() > StoredRun.SUSPECT_CLAIMS) { // The run was already suspect before this claim.
            suspect.set(run);
        }
        return () -> {
            Thread.currentThread().setContextClassLoader(workflow.operation.values.loader);
            workflow.execute(run, /* start= */ null, /* background= */ true);
        };
    }

    // ---- Callbacks of executions

    @Override
    public void progressed(StoredRun run) {
        clearSuspect(run);
        // The engine of a container has no simulation of its own, but may follow that of a test.
        Simulation test = simulation != null ? simulation : tests.followed();
        if (test != null) {
            test.noteProgress();
        }
    }

    @Override
    public void clearSuspect(StoredRun run) {
        suspect.compareAndSet(run, null);
    }

    @Override
    public long refreshMillis() {
        return Math.max(
                TimeUnit.NANOSECONDS.toMillis(POLL_NANOS),
                REFRESH_MILLIS_PER_RUN
                        * workers.values().stream().mapToInt(Workers::waiting).sum());
    }

    @Override
    public void wake(String workflow) {
        upkeep.markCountsStale();
        Workers pool = workers.get(workflow);
        if (pool != null) {
            pool.mayHaveDueRuns.set(true);
            pollerWakeups.release();
        }
    }

    void wakeAll() {
        workers.keySet().forEach(this::wake);
    }

    /** Wakes the receiver of a message, whether it waits on a thread of this process or has been released. */
    @Override
    public void messageSent(String workflow, String key) {
        for (ServedWorkflow version : served.values()) {
            if (version.operation.name().equals(workflow)) {
                version.executions.stream()
                        .filter(each -> each.run.key().equals(key))
                        .forEach(each -> each.waits.noteMessage());
            }
        }
        upkeepWakeups.release();
        wake(workflow);
    }

    /**
     * Gives up the ownership of a run whose execution has halted, and stores the halt's state, due time and reason. If
     * the store fails, the poller repeats the release later.
     *
     * @return true if the run is released, or its release is postponed; false if it has another owner, is gone, or is
     *     already stored as ended or blocked
     */
    @Override
    public boolean release(StoredRun run, Halt halt) {
        try {
            // After an exception or a failed release, a write may have committed although its answer was lost. The run
            // is then reread, so that an end or block that this write has stored is not overwritten.
            boolean mayHaveLostAnswer = halt.getCause() != null || unreleased.containsKey(run);
            StoredRun current = mayHaveLostAnswer ? store.find(run.name(), run.key()) : run;
            boolean active = current != null && current.isActive();
            if (active) {
                StoredRecord last = halt.unwritten;
                // The record may have committed too. It is missing only if the history ends just before it.
                boolean isMissing = last != null && store.history(run).size() == last.index();
                store.release(run, halt.state, halt.due, halt.reason, isMissing ? last : null);
            }
            unreleased.remove(run);
            return active;
        } catch (FencedException taken) {
            unreleased.remove(run);
            return false;
        } catch (RuntimeException | OutOfMemoryError failure) {
            releaseLater(run, halt);
            report(failure);
            return true;
        }
    }

    @Override
    public StoredRun replace(StoredRun ended, StoredRun run, StoredRecord start) {
        upkeep.releaseOnceOrphaned(RetainedChildren.of(store, ended));
        return store.replace(ended, run, start);
    }

    /** Has the queue of a run's key examined, after an execution has released that run. */
    void examineQueue(StoredRun run) {
        queues.noteReleased(run);
        upkeepWakeups.release();
    }

    /**
     * Moves some ended runs out of the heap, and returns whether it has. The threads that end runs do that, so that
     * they cannot outpace it.
     */
    boolean archive() {
        try {
            return !Thread.currentThread().isInterrupted() && store.archive();
        } catch (RuntimeException | Error failure) {
            report(failure);
            return false;
        }
    }

    void releaseLater(StoredRun run, Halt halt) {
        unreleased.put(run, halt);
    }

    @Override
    public void publish(Event event, @Nullable Throwable failure) {
        // An event retains no exception, so the log gets this one separately, without credentials.
        new LoggedFailure(event, failure == null ? null : Credentials.mask(failure))
                .during(() -> environment.publish(event, failure));
    }

    @Override
    public void report(Throwable failure) {
        if (!closed && !(failure instanceof FencedException)) {
            environment.publish(WorkflowCode.WORKFLOW_STORE_FAILED.with(name, failure), failure);
        }
    }

    /** Sleeps for the given time or less, so that the caller notices a cancellation or shutdown. */
    void sleep(long millis) throws InterruptedException {
        long nanos = TimeUnit.MILLISECONDS.toNanos(Math.max(0, millis));
        environment.clock().sleep(environment.clock() == SystemTime.INSTANCE ? Math.min(nanos, POLL_NANOS) : nanos);
    }

    @Override
    public boolean sleep(long millis, Semaphore signals) throws InterruptedException {
        if (environment.clock() != SystemTime.INSTANCE) {
            sleep(millis);
            return signals.drainPermits() > 0;
        }
        long nanos = Math.min(TimeUnit.MILLISECONDS.toNanos(millis), POLL_NANOS);
        return signals.drainPermits() > 0 || signals.tryAcquire(nanos, TimeUnit.NANOSECONDS);
    }

    // ---- Callers that await a run

    /** Returns a latch that opens when an execution of the run ends in this process. */
    CountDownLatch watch(StoredRun run) {
        CountDownLatch latch = new CountDownLatch(1);
        watchers.put(latch, run.id());
        return latch;
    }

    void unwatch(CountDownLatch latch) {
        watchers.remove(latch);
    }

    @Override
    public void replied(StoredRun run, byte[] payload) {
        boolean isAwaited = false;
        for (PendingRequest each : pendingRequests) {
            isAwaited |= each.offer(run, payload);
        }
        if (isAwaited) {
            signal(run);
        }
    }

    /** Wakes the callers that await a run, after an execution of it has ended or replied in this process. */
    void signal(StoredRun run) {
        upkeep.markCountsStale();
        watchers.forEach((latch, id) -> {
            if (id.equals(run.id())) {
                latch.countDown();
            }
        });
    }

    // ---- Draining at shutdown

    /** Stops serving some workflows, and waits for their steps in progress. */
    public static void drain(List<ServedWorkflow> workflows) {
        workflows.forEach(each -> each.closed = true);
        awaitShutdown(workflows, () -> workflows.stream().allMatch(each -> each.executions.isEmpty()));
        workflows.forEach(each -> each.engine.served.values().remove(each));
    }

    private static void awaitShutdown(List<ServedWorkflow> workflows, BooleanSupplier done) {
        long began = System.nanoTime();
        workflows.forEach(each -> each.engine.drainSimulated(each, DRAIN_NANOS - (System.nanoTime() - began)));
        while (!done.getAsBoolean()
                && System.nanoTime() - began < DRAIN_NANOS
                && !Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(2));
        }
    }

    /** Lets the steps in progress finish, which may wait for virtual time. */
    private void drainSimulated(ServedWorkflow workflow, long nanos) {
        try {
            if (simulation != null && !workflow.executions.isEmpty()) {
                boolean _ = simulation.await(nanos, workflow.executions::isEmpty);
            }
        } catch (InterruptedException interrupt) {
            Thread.currentThread().interrupt();
        }
    }

    // ---- Accessors, delegation and closing

    @Override
    public String name() {
        return name;
    }

    @Override
    public RunStore store() {
        return store;
    }

    @Override
    public Environment environment() {
        return environment;
    }

    @Override
    public TestSupport tests() {
        return tests;
    }

    @Override
    public StepRepeats stepRepeats() {
        return stepRepeats;
    }

    @Override
    public RunDurations durations() {
        return durations;
    }

    @Override
    public void cancel(StoredRun run) {
        new RunHandle(this, run).cancel();
    }

    @Override
    public boolean hasSpareThread() {
        return Workers.hasSpareThread();
    }

    @Override
    public Wait beginWait(boolean forChild) {
        return Workers.beginWait(forChild);
    }

    public void wakePoller() {
        pollerWakeups.release();
    }

    /** Reschedules the periodic tasks after the store's clock has gone back. */
    public void resetTimes() {
        upkeep.resetTimes();
    }

    public boolean isClosed() {
        return closed;
    }

    public void close() {
        closed = true;
        tests.close();
        pollerWakeups.release();
        upkeepWakeups.release();
        List<ServedWorkflow> all = List.copyOf(served.values());
        all.forEach(each -> each.closed = true);
        awaitShutdown(
                all,
                () -> threads.stream().noneMatch(Thread::isAlive)
                        && workers.values().stream().allMatch(Workers::isIdle)
                        && all.stream().allMatch(each -> each.executions.isEmpty()));
        if (atExit != null) {
            atExit.remove();
        }
        workers.values().forEach(Workers::shutdown);
        upkeep.close();
        store.close();
    }
}
