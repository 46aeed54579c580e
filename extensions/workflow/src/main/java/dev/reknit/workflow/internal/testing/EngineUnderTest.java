package dev.reknit.workflow.internal.testing;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.journal.WorkflowHooks;
import dev.reknit.runtime.time.Clock;
import dev.reknit.runtime.time.Simulation;
import dev.reknit.workflow.RunState;
import dev.reknit.workflow.internal.StoredRecord;
import dev.reknit.workflow.internal.StoredRun;
import dev.reknit.workflow.internal.engine.Engine;
import dev.reknit.workflow.internal.execution.Execution;
import dev.reknit.workflow.internal.execution.TestSupport;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The test support of one engine. An engine that a test has created runs in virtual time alone, that of
 * {@link Engine#simulation}. An engine of a container outlives the test, and {@linkplain #follow follows} the test's
 * time instead: it adds that to the real time. Thread-safe.
 */
public final class EngineUnderTest implements TestSupport {
    private final Engine engine;

    /** The virtual time that a test adds to the real time of the engine; null if there is none. */
    private volatile @Nullable Simulation followed;

    /** The threads that wait for the followed time. */
    private final Set<Thread> waitingThreads = ConcurrentHashMap.newKeySet();

    /**
     * Starts due runs when the test's time moves, and remembers ended ones. Null unless a test controls the time, or
     * adds to it.
     */
    private volatile @Nullable SimulatedRuns simulatedRuns;

    /** The test whose time the engine followed when the thread's current background task was submitted. */
    private final ThreadLocal<@Nullable Simulation> followedByTask = new ThreadLocal<>();

    public EngineUnderTest(Engine engine) {
        this.engine = engine;
        simulatedRuns = engine.simulation == null ? null : new SimulatedRuns(engine.simulation, engine::wakePoller);
    }

    /**
     * Adds the virtual time that passes from now on to the real time, until the result is closed. The engine outlives
     * the test, and the next test expects the real date again.
     */
    public synchronized Environment.Binding follow(Clock virtual, Simulation test) {
        if (engine.isClosed() || simulatedRuns != null) {
            return () -> {};
        }
        long began = virtual.nanoTime();
        engine.store.putAhead(() -> TimeUnit.NANOSECONDS.toMillis(virtual.nanoTime() - began));
        SimulatedRuns runs = new SimulatedRuns(test, engine::wakePoller);
        followed = test;
        simulatedRuns = runs;
        return () -> {
            runs.close();
            followed = null;
            releaseWaitingThreads();
            engine.store.putAhead(() -> 0);
            engine.resetTimes();
            simulatedRuns = null;
        };
    }

    /** Wakes the threads that wait for the test's time. Their runs outlive the test, and continue in real time. */
    private void releaseWaitingThreads() {
        long began = System.nanoTime();
        while (!waitingThreads.isEmpty() && System.nanoTime() - began < Engine.DRAIN_NANOS) {
            waitingThreads.forEach(LockSupport::unpark);
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
        }
    }

    @Override
    public Runnable inBackground(Runnable task) {
        Simulation test = followed;
        if (test == null) {
            return task;
        }
        return test.inBackground(() -> {
            followedByTask.set(test);
            try {
                task.run();
            } finally {
                followedByTask.remove();
            }
        });
    }

    @Override
    public @Nullable Simulation followed() {
        return followed;
    }

    /** Runs {@code wait} in virtual time. Returns false if the thread has to wait in real time, or continue in it. */
    @Override
    public boolean await(
            BooleanSupplier isDue, BooleanSupplier endsEarly, BiConsumer<Simulation, BooleanSupplier> wait) {
        if (engine.simulation != null) {
            wait.accept(engine.simulation, endsEarly);
            return true;
        }
        Simulation test = followed;
        if (test == null || test != followedByTask.get()) { // An execution from before the test waits in real time.
            return false;
        }
        waitingThreads.add(Thread.currentThread());
        try {
            if (followed == test) { // The test may have ended before this thread was added.
                wait.accept(test, () -> followed != test || isDue.getAsBoolean() || endsEarly.getAsBoolean());
            }
        } finally {
            waitingThreads.remove(Thread.currentThread());
        }
        return followed == test;
    }

    /** Runs the task, which starts the due runs, if the test is waiting for that. */
    @Override
    public void answer(LongSupplier task) {
        SimulatedRuns runs = simulatedRuns;
        if (runs != null) {
            runs.answer(task);
        }
    }

    /** Keeps the end of a run for {@link #expired}, since one step of virtual time may end the run and purge it. */
    @Override
    public void remember(
            StoredRun run, RunState state, long keep, String reason, StoredRecord last, List<StoredRecord> history) {
        SimulatedRuns runs = simulatedRuns;
        if (runs != null) {
            runs.remember(run, state, engine.store.now() + keep, reason, last, history);
        }
    }

    @Override
    public @Nullable Ended expired(StoredRun run) {
        SimulatedRuns runs = simulatedRuns;
        return runs == null ? null : runs.expired(run, engine.store.now());
    }

    @Override
    public Function<Execution, Mocks> mocks(@Nullable ClassLoader loader) {
        MockitoAccess mockito = MockitoAccess.of(loader);
        if (mockito != null) {
            WorkflowHooks.replaceReceivers(MockedSteps::receiverOfStep);
        }
        return execution -> new MockedSteps(execution, mockito);
    }

    @Override
    public void close() {
        SimulatedRuns runs = simulatedRuns;
        if (runs != null) {
            runs.close();
        }
    }
}
