package dev.reknit.workflow.internal;

import dev.reknit.Workflow;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.event.Event;
import dev.reknit.runtime.internal.ExitHook;
import dev.reknit.runtime.internal.LoggedFailure;
import dev.reknit.runtime.time.Clock;
import dev.reknit.runtime.time.Daemons;
import dev.reknit.runtime.time.Simulation;
import dev.reknit.runtime.time.SystemTime;
import java.util.Comparator;
import java.util.HashMap;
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
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The background work for one store: claims due runs for the {@link Workers} of each workflow, and runs the
 * {@link Upkeep}. Thread-safe.
 */
final class Engine {
    static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private static final long REFRESH_MILLIS_PER_RUN = 10;
    private static final long DRAIN_NANOS = TimeUnit.SECONDS.toNanos(30);

    final Environment environment;
    final RunStore store;
    final WorkflowSettings settings;
    final Map<String, Served> served = new ConcurrentHashMap<>();
    final Set<Operation> warned = ConcurrentHashMap.newKeySet();

    /** Null unless a test controls the time. */
    final @Nullable Simulation simulation;

    /** The virtual time that a test adds to the real time of this engine; null if there is none. */
    volatile @Nullable Simulation followed;

    /** The threads that wait for the followed time. */
    final Set<Thread> sleepersOfTest = ConcurrentHashMap.newKeySet();

    /** Null unless a test controls the time, or adds to it. */
    volatile @Nullable SimulatedRuns simulated;

    private final String name;
    private final Upkeep upkeep;

    private final ThreadLocal<@Nullable Simulation> testOfThread = new ThreadLocal<>();
    private final Semaphore wakeups = new Semaphore(0);
    private final Semaphore upkeepWakeups = new Semaphore(0);
    private final Map<String, Workers> workers = new ConcurrentHashMap<>();
    private final List<Thread> pollers;

    /**
     * The {@linkplain StoredRun#isSuspect suspect} run that is executing. Only one executes at a time, so that a crash
     * is not counted against a second suspect.
     */
    private final AtomicReference<@Nullable StoredRun> suspect = new AtomicReference<>();

    /** The exit hook, which is needed because a shared store has no hook of its own until it holds an object. */
    private final @Nullable ExitHook atExit;

    private final Map<CountDownLatch, UUID> watchers = new ConcurrentHashMap<>();

    /** Runs that this process owns without executing them, because the store failed. */
    private final Map<StoredRun, Halt> unreleased = new ConcurrentHashMap<>();

    /** Held from counting the free slots until the claimed runs occupy them. */
    private final Object claims = new Object();

    private volatile boolean closed;
    private long lastPoll = System.nanoTime();

    Engine(String name, RunStore store, WorkflowSettings settings, Environment environment) {
        this.name = name;
        this.store = store;
        this.environment = environment;
        this.settings = settings;
        upkeep = new Upkeep(this, new Monitoring(name, store, environment), upkeepWakeups::release);
        simulation = environment.clock().simulation().orElse(null);
        simulated = simulation == null ? null : new SimulatedRuns(simulation, wakeups::release);
        atExit = environment == Environment.system()
                ? ExitHook.add("reknit-workflow-end", () -> drain(List.copyOf(served.values())))
                : null;
        pollers = List.of(
                thread("poller", () -> poll(wakeups, this::dispatchAndAnswer)),
                thread("upkeep", () -> poll(upkeepWakeups, upkeep::run)));
        pollers.forEach(Thread::start);
    }

    private Thread thread(String role, Runnable task) {
        return Daemons.create("reknit-workflow-" + role, () -> {
            Environment.Binding binding = Engines.bind(environment);
            try (binding) {
                task.run();
            }
        });
    }

    private void poll(Semaphore signals, Runnable task) {
        while (!closed) {
            try {
                boolean unused = signals.tryAcquire(POLL_NANOS, TimeUnit.NANOSECONDS);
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
    void add(Served version) {
        String workflow = version.operation.name();
        Workers pool = workers.computeIfAbsent(
                workflow, any -> new Workers(task -> thread("worker", task), wakeups::release, simulation));
        store.markClaims(version.operation.versionedName(), version.patchMark);
        served.put(version.operation.versionedName(), version);
        int limit = served.values().stream()
                .filter(each -> each.operation.name().equals(workflow))
                .map(each -> each.operation.workflow())
                .max(Comparator.comparingInt(Workflow::version))
                .map(Workflow::concurrency)
                .orElse(0);
        pool.limit(limit > 0 ? limit : settings.concurrency(), limit > 0);
        upkeep.expectMoreWorkflows();
    }

    /**
     * Adds the virtual time that passes from now on to the real time, until the result is closed. This engine outlives
     * the test, and the next test expects the real date again.
     */
    synchronized Environment.Binding follow(Clock virtual, Simulation test) {
        if (closed || simulated != null) {
            return () -> {};
        }
        long began = virtual.nanoTime();
        store.putAhead(() -> TimeUnit.NANOSECONDS.toMillis(virtual.nanoTime() - began));
        SimulatedRuns runs = new SimulatedRuns(test, wakeups::release);
        followed = test;
        simulated = runs;
        return () -> {
            runs.close();
            followed = null;
            releaseSleepers();
            store.putAhead(() -> 0);
            upkeep.resetTimes();
            simulated = null;
        };
    }

    /** The runs outlive the test, which must not report their threads as its own. */
    private void releaseSleepers() {
        long began = System.nanoTime();
        while (!sleepersOfTest.isEmpty() && System.nanoTime() - began < DRAIN_NANOS) {
            sleepersOfTest.forEach(LockSupport::unpark);
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
        }
    }

    private void dispatchAndAnswer() {
        SimulatedRuns runs = simulated;
        if (runs != null) {
            runs.answer(this::startAllDue);
        }
        dispatch();
    }

    /** Does all that is due in virtual time, and returns the nanoseconds until the next run is due. */
    private long startAllDue() {
        upkeep.runAll();
        workers.values().forEach(each -> each.wanted.set(true));
        dispatch();
        long due = store.nextDue(served.entrySet().stream()
                .filter(each -> each.getValue().isClaiming())
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet()));
        return due == Long.MAX_VALUE ? due : TimeUnit.MILLISECONDS.toNanos(due - store.now());
    }

    /**
     * Claims due runs. Each workflow that may have a backlog gets a separate claim, so that its older runs do not hide
     * the runs of other workflows. The remaining workflows share one claim in each poll interval.
     */
    private void dispatch() {
        unreleased.forEach(this::release);
        synchronized (claims) {
            fillSlots();
        }
    }

    /** Returns whether this thread has returned from a wait to a workflow whose own limit other runs have reached. */
    boolean exceedsLimit() {
        Workers pool = Workers.currentIfStrict();
        if (pool == null) {
            return false;
        }
        synchronized (claims) {
            return pool.isOverfull();
        }
    }

    private void fillSlots() {
        Map<Workers, Map<String, Served>> ready = new HashMap<>();
        served.forEach((version, each) -> {
            if (each.isClaiming()) {
                ready.computeIfAbsent(workersOf(each), any -> new HashMap<>()).put(version, each);
            }
        });
        boolean polls = System.nanoTime() - lastPoll >= POLL_NANOS;
        Map<String, Served> idle = new HashMap<>();
        ready.forEach((pool, versions) -> {
            int free = pool.free();
            if (free == 0) {
                pool.wanted.set(true);
            } else if (pool.wanted.getAndSet(false)) {
                claim(versions, free);
            } else {
                idle.putAll(versions);
            }
        });
        if (polls) {
            lastPoll = System.nanoTime();
            idle.values().stream()
                    .mapToInt(each -> workersOf(each).free())
                    .min()
                    .ifPresent(free -> claim(idle, free));
        }
    }

    private void claim(Map<String, Served> versions, int limit) {
        List<StoredRun> runs = limit == 0 ? List.of() : store.claim(versions.keySet(), limit, suspect.get() == null);
        for (StoredRun run : runs) {
            Served workflow = Objects.requireNonNull(versions.get(run.workflow()));
            Simulation test = followed;
            Runnable task = task(run, workflow);
            workersOf(workflow).execute(test == null ? task : inBackground(test, task));
        }
        if (runs.size() == limit) { // More runs may be due.
            versions.values().forEach(each -> wake(each.operation.name()));
        }
    }

    private Runnable inBackground(Simulation test, Runnable task) {
        return test.inBackground(() -> {
            testOfThread.set(test);
            try {
                task.run();
            } finally {
                testOfThread.remove();
            }
        });
    }

    /** Returns the followed time if it waits for this thread. It does not for an execution that is older than the test. */
    @Nullable
    Simulation followedByThread() {
        Simulation test = followed;
        return test != null && test == testOfThread.get() ? test : null;
    }

    private Workers workersOf(Served workflow) {
        return Objects.requireNonNull(workers.get(workflow.operation.name()));
    }

    private Runnable task(StoredRun run, Served workflow) {
        if (run.claims() > StoredRun.SUSPECT_CLAIMS) { // The run was already suspect before this claim.
            suspect.set(run);
        }
        return () -> {
            try {
                Thread.currentThread().setContextClassLoader(workflow.operation.values.loader);
                workflow.execute(run, null, true);
            } finally {
                clearSuspect(run);
            }
        };
    }

    /** Notes that a run has written a record. */
    void progressed(StoredRun run) {
        clearSuspect(run);
        Simulation test = simulation != null ? simulation : followed;
        if (test != null) {
            test.noteProgress();
        }
    }

    /** Allows the next suspect run to execute, because the given run has made progress, is waiting or has stopped. */
    void clearSuspect(StoredRun run) {
        suspect.compareAndSet(run, null);
    }

    /**
     * Returns the interval, in milliseconds, at which a run that waits on its thread rereads its state. The interval
     * grows with the number of such runs, to limit the load on the store.
     */
    long refreshMillis() {
        return Math.max(
                TimeUnit.NANOSECONDS.toMillis(POLL_NANOS),
                REFRESH_MILLIS_PER_RUN
                        * workers.values().stream().mapToInt(Workers::waiting).sum());
    }

    /** Claims the due runs of a workflow now, or as soon as it has a free slot. */
    void wake(String workflow) {
        upkeep.expectOtherCounts();
        Workers pool = workers.get(workflow);
        if (pool != null) {
            pool.wanted.set(true);
            wakeups.release();
        }
    }

    void wakeAll() {
        workers.keySet().forEach(this::wake);
    }

    void messageSent(String workflow, String key) {
        for (Served version : served.values()) {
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
     * Releases a run, either now or once the store is available again. Returns false if the run has ended or has
     * another owner.
     */
    boolean release(StoredRun run, Halt halt) {
        try {
            StoredRun current =
                    halt.getCause() == null && !unreleased.containsKey(run) ? run : store.find(run.name(), run.key());
            boolean active = current != null && current.isActive();
            // The run may have ended in a write whose answer was lost, and that end must not be overwritten.
            if (active) {
                StoredRecord last = halt.unwritten;
                boolean isMissing = last != null && store.history(run).size() == last.index();
                store.release(run, halt.state, halt.due, halt.reason, isMissing ? last : null);
            }
            unreleased.remove(run);
            return active;
        } catch (FencedException taken) {
            unreleased.remove(run);
            return false;
        } catch (RuntimeException failure) {
            releaseLater(run, halt);
            report(failure);
            return true;
        }
    }

    void releaseLater(StoredRun run, Halt halt) {
        unreleased.put(run, halt);
    }

    /** Publishes an event with an exception, which the log prints with its stack trace. */
    void publish(Event event, @Nullable Throwable failure) {
        new LoggedFailure(event, failure == null ? null : Credentials.mask(failure))
                .during(() -> environment.publish(event, failure));
    }

    void report(Throwable failure) {
        if (!closed && !(failure instanceof FencedException)) {
            environment.publish(WorkflowCode.WORKFLOW_STORE_FAILED.with(name, failure), failure);
        }
    }

    /** Sleeps for the given time or less, so that the caller notices a cancellation or shutdown. */
    void sleep(long millis) throws InterruptedException {
        long nanos = TimeUnit.MILLISECONDS.toNanos(Math.max(0, millis));
        environment.clock().sleep(environment.clock() == SystemTime.INSTANCE ? Math.min(nanos, POLL_NANOS) : nanos);
    }

    /** Like {@link #sleep(long)}, but a signal ends the sleep in real time. Returns whether there was a signal. */
    boolean sleep(long millis, Semaphore signals) throws InterruptedException {
        if (environment.clock() != SystemTime.INSTANCE) {
            sleep(millis);
            return signals.drainPermits() > 0;
        }
        long nanos = Math.min(TimeUnit.MILLISECONDS.toNanos(millis), POLL_NANOS);
        return signals.drainPermits() > 0 || signals.tryAcquire(nanos, TimeUnit.NANOSECONDS);
    }

    /** Returns a latch that opens when an execution of the run ends in this process. */
    CountDownLatch watch(StoredRun run) {
        CountDownLatch latch = new CountDownLatch(1);
        watchers.put(latch, run.id());
        return latch;
    }

    void unwatch(CountDownLatch latch) {
        watchers.remove(latch);
    }

    void signal(StoredRun run) {
        upkeep.expectOtherCounts();
        watchers.forEach((latch, id) -> {
            if (id.equals(run.id())) {
                latch.countDown();
            }
        });
    }

    /** Stops serving some workflows, and waits for their steps in progress. */
    static void drain(List<Served> workflows) {
        workflows.forEach(each -> each.closed = true);
        awaitShutdown(workflows, () -> workflows.stream().allMatch(each -> each.executions.isEmpty()));
        workflows.forEach(each -> each.engine.served.values().remove(each));
    }

    private static void awaitShutdown(List<Served> workflows, BooleanSupplier done) {
        long began = System.nanoTime();
        workflows.forEach(each -> each.engine.drainSimulated(each, DRAIN_NANOS - (System.nanoTime() - began)));
        while (!done.getAsBoolean()
                && System.nanoTime() - began < DRAIN_NANOS
                && !Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(2));
        }
    }

    /** Lets the steps in progress finish, which may wait for virtual time. */
    private void drainSimulated(Served workflow, long nanos) {
        try {
            if (simulation != null && !workflow.executions.isEmpty()) {
                boolean unused = simulation.await(nanos, workflow.executions::isEmpty);
            }
        } catch (InterruptedException interrupt) {
            Thread.currentThread().interrupt();
        }
    }

    boolean isClosed() {
        return closed;
    }

    void close() {
        closed = true;
        SimulatedRuns runs = simulated;
        if (runs != null) {
            runs.close();
        }
        wakeups.release();
        upkeepWakeups.release();
        List<Served> all = List.copyOf(served.values());
        all.forEach(each -> each.closed = true);
        awaitShutdown(
                all,
                () -> pollers.stream().noneMatch(Thread::isAlive)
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
