package dev.reknit.workflow.internal.execution;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.event.Event;
import dev.reknit.workflow.internal.StoredRecord;
import dev.reknit.workflow.internal.StoredRun;
import dev.reknit.workflow.internal.operator.RunDurations;
import dev.reknit.workflow.internal.store.RunStore;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** What an execution needs from the engine that has claimed its run: the store, threads and events. Thread-safe. */
public interface RunOwner {
    /** The interval at which the store is polled for due runs and for changes of a run. */
    long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    RunStore store();

    /** Returns the name of the store. */
    String name();

    Environment environment();

    TestSupport tests();

    StepRepeats stepRepeats();

    RunDurations durations();

    /**
     * Releases a run, either now or once the store is available again. Returns false if the run has ended or has
     * another owner.
     */
    boolean release(StoredRun run, Halt halt);

    void cancel(StoredRun run);

    /** Like {@link RunStore#replace}, and releases the children of the replaced run after the commit. */
    StoredRun replace(StoredRun ended, StoredRun run, StoredRecord start);

    /** Notes that a run has written a record. */
    void progressed(StoredRun run);

    /**
     * Notes that a run has progressed, waits or has stopped. If it was {@linkplain StoredRun#isSuspect suspected} of
     * crashing the process, the next such run may now execute.
     */
    void clearSuspect(StoredRun run);

    /** Claims the due runs of a workflow now, or as soon as it has a free slot. */
    void wake(String workflow);

    /** Wakes the run with a key, because a message for it has been stored. */
    void messageSent(String workflow, String key);

    /** Passes the payload of a durable reply to the senders in this process that wait for it. */
    void replied(StoredRun run, byte[] payload);

    /** Returns whether this thread can wait without delaying another run. */
    boolean hasSpareThread();

    /** Lets another run begin while this thread waits, if the workflow's limit allows it. */
    Wait beginWait(boolean forChild);

    /**
     * Returns the interval, in milliseconds, at which a run that waits on its thread rereads its state. The interval
     * grows with the number of such runs, to limit the load on the store.
     */
    long refreshMillis();

    /** Publishes an event with an exception, which the log prints with its stack trace. */
    void publish(Event event, @Nullable Throwable failure);

    /** Logs a failure of the store. */
    void report(Throwable failure);

    /** Sleeps for the given time or less; in real time, a signal ends the sleep. Returns whether there was a signal. */
    boolean sleep(long millis, Semaphore signals) throws InterruptedException;

    /** A wait in progress. Closing it makes the run active again. */
    interface Wait extends AutoCloseable {
        @Override
        void close();
    }
}
