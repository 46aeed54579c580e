package dev.reknit.workflow.internal;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.internal.ExitHook;
import dev.reknit.runtime.time.Daemons;
import dev.reknit.runtime.time.SystemTime;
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
import org.jspecify.annotations.Nullable;

/** The background work for one store: claims due runs for a bounded pool, and purges expired ones. Thread-safe. */
final class Engine {
    static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private static final int PURGE_BATCH = 500;
    private static final long UPKEEP_MILLIS = 10_000;
    private static final long REFRESH_MILLIS_PER_RUN = 10;
    private static final long DRAIN_NANOS = TimeUnit.SECONDS.toNanos(30);

    final Environment environment;
    final RunStore store;
    final Map<String, Served> served = new ConcurrentHashMap<>();
    final Set<Operation> warned = ConcurrentHashMap.newKeySet();
    private final String name;
    private final Monitoring monitoring;

    private final Semaphore wakeups = new Semaphore(0);
    private final Semaphore upkeepWakeups = new Semaphore(0);
    private final Workers workers;
    private final List<Thread> pollers;

    /** The {@linkplain StoredRun#isSuspect suspect} run that is executing. A crash counts against no second one. */
    private final AtomicReference<@Nullable StoredRun> suspect = new AtomicReference<>();

    /** A shared store has no hook of its own until it holds an object. */
    private final @Nullable ExitHook atExit;

    private final Map<CountDownLatch, UUID> watchers = new ConcurrentHashMap<>();

    /** Runs that this process owns without executing them, because the store failed. */
    private final Map<StoredRun, Halt> unreleased = new ConcurrentHashMap<>();

    private volatile boolean closed;
    private long nextUpkeep;

    Engine(String name, RunStore store, Environment environment) {
        this.name = name;
        this.store = store;
        this.environment = environment;
        monitoring = new Monitoring(name, store, environment);
        workers = new Workers(task -> thread("worker", task), this::wake);
        atExit = environment == Environment.system()
                ? ExitHook.add("reknit-workflow-end", () -> drain(List.copyOf(served.values())))
                : null;
        pollers = List.of(
                thread("poller", () -> poll(wakeups, this::dispatch)),
                thread("upkeep", () -> poll(upkeepWakeups, this::upkeep)));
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

    private void dispatch() {
        unreleased.forEach(this::release);
        Map<String, Served> ready = new HashMap<>(served);
        ready.values().removeIf(each -> !each.resumed || each.isStopping());
        if (!ready.isEmpty()) {
            workers.fill(free -> store.claim(ready.keySet(), free, suspect.get() == null).stream()
                    .map(run -> task(run, Objects.requireNonNull(ready.get(run.workflow()))))
                    .toList());
        }
    }

    private Runnable task(StoredRun run, Served workflow) {
        if (run.claims() > StoredRun.SUSPECT_CLAIMS) { // It was suspect before this claim.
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

    /** Admits the next suspect, because a run has made progress, waits or has stopped. */
    void clearSuspect(StoredRun run) {
        suspect.compareAndSet(run, null);
    }

    /** Returns how often a run that waits on its thread reads its state, so that many of them put little load on the store. */
    long refreshMillis() {
        return Math.max(TimeUnit.NANOSECONDS.toMillis(POLL_NANOS), REFRESH_MILLIS_PER_RUN * workers.waiting());
    }

    /** Has its own thread, because counting reads all retained runs. */
    private void upkeep() {
        long now = store.now();
        if (now < nextUpkeep || served.isEmpty()) {
            return;
        }
        if (store.purge(PURGE_BATCH) < PURGE_BATCH) {
            monitoring.refresh(nextUpkeep == 0 ? any -> true : served::containsKey);
            nextUpkeep = now + UPKEEP_MILLIS;
        } else {
            upkeepWakeups.release();
        }
    }

    void wake() {
        wakeups.release();
    }

    /** Gives a run up, now or once the store is back. Returns false if it has ended or has another owner. */
    boolean release(StoredRun run, Halt halt) {
        try {
            StoredRun current =
                    halt.getCause() == null && !unreleased.containsKey(run) ? run : store.find(run.name(), run.key());
            boolean active = current != null && current.isActive();
            if (active) { // An end whose answer was lost must stay.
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

    void report(Throwable failure) {
        if (!closed && !(failure instanceof FencedException)) {
            environment.publish(WorkflowCode.WORKFLOW_STORE_FAILED.with(name, failure), failure);
        }
    }

    /** Sleeps for some or all of a time, so that the caller notices a cancellation or shutdown. */
    void sleep(long millis) throws InterruptedException {
        long nanos = TimeUnit.MILLISECONDS.toNanos(Math.max(0, millis));
        environment.clock().sleep(environment.clock() == SystemTime.INSTANCE ? Math.min(nanos, POLL_NANOS) : nanos);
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
        watchers.forEach((latch, id) -> {
            if (id.equals(run.id())) {
                latch.countDown();
            }
        });
    }

    /** Stops serving some workflows, and waits for their steps in progress. */
    static void drain(List<Served> workflows) {
        workflows.forEach(each -> each.closed = true);
        awaitShutdown(() -> workflows.stream().allMatch(each -> each.executions.get() == 0));
        workflows.forEach(each -> each.engine.served.values().remove(each));
    }

    private static void awaitShutdown(BooleanSupplier done) {
        long began = System.nanoTime();
        while (!done.getAsBoolean()
                && System.nanoTime() - began < DRAIN_NANOS
                && !Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(2));
        }
    }

    boolean isClosed() {
        return closed;
    }

    void close() {
        closed = true;
        wake();
        upkeepWakeups.release();
        List<Served> all = List.copyOf(served.values());
        all.forEach(each -> each.closed = true);
        awaitShutdown(() -> pollers.stream().noneMatch(Thread::isAlive)
                && workers.isIdle()
                && all.stream().allMatch(each -> each.executions.get() == 0));
        if (atExit != null) {
            atExit.remove();
        }
        workers.shutdown();
        monitoring.close();
        store.close();
    }
}
