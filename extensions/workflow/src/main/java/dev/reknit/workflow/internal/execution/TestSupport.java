package dev.reknit.workflow.internal.execution;

import dev.reknit.runtime.time.Simulation;
import dev.reknit.workflow.RunState;
import dev.reknit.workflow.internal.StoredRecord;
import dev.reknit.workflow.internal.StoredRun;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Connects an engine to the virtual time and the mocks of an application's test. Does nothing outside of tests. */
public interface TestSupport {
    /** Returns the virtual time that a test adds to the real time of the engine; null if there is none. */
    @Nullable
    Simulation followed();

    /** Wraps a background execution, so that the test's time advances only while that execution waits. */
    Runnable inBackground(Runnable task);

    /**
     * Calls {@code wait} with the virtual time of this thread, and with the condition that ends the wait. Returns false
     * if the thread must wait in real time, because there is no test or the test has ended.
     */
    boolean await(BooleanSupplier isDue, BooleanSupplier endsEarly, BiConsumer<Simulation, BooleanSupplier> wait);

    /** Runs a task if a test asks for the due runs. The task starts them, and returns the nanoseconds until the next. */
    void answer(LongSupplier task);

    /** Keeps the end of a run, because one step of virtual time may both end the run and let it expire. */
    void remember(
            StoredRun run, RunState state, long keep, String reason, StoredRecord last, List<StoredRecord> history);

    /** Returns a remembered run that has expired; null for any other run. */
    @Nullable
    Ended expired(StoredRun run);

    /** Returns the factory of each execution's mocked steps, for the workflows of a class loader. */
    Function<Execution, Mocks> mocks(@Nullable ClassLoader loader);

    void close();

    /** Compensates the steps that one execution has called on mocks. */
    interface Mocks {
        void undo(Undo undo) throws Throwable;
    }

    /** A run after its end, with its last record and that of its published value, if any. */
    record Ended(StoredRun run, StoredRecord last, List<StoredRecord> published) {}
}
