package dev.reknit.workflow.internal.engine;

import dev.reknit.runtime.context.Contexts;
import dev.reknit.runtime.time.Daemons;
import dev.reknit.runtime.time.Simulation;
import dev.reknit.workflow.internal.StoredRun;
import dev.reknit.workflow.internal.execution.RunOwner.Wait;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * The threads that execute the runs of one workflow in the background, so that no workflow can starve another. New runs
 * begin while the number of active runs is below the workflow's limit. A run that waits on its thread does not count as
 * active, unless the workflow has set the limit itself. After its wait, such a run continues even if no slot is free,
 * because it may hold a lock that the active runs need. Thread-safe.
 */
final class Workers {
    /**
     * The maximum number of waiting runs that give up their slots. Any further waiting run keeps its slot, which bounds
     * the number of threads.
     */
    private static final int MAX_WAITING = 1000;

    /**
     * A run that could halt and free its thread may keep the thread to save a replay, but only while fewer runs than
     * this wait.
     */
    private static final int MAX_SPARE = 100;

    /** The pool in which this thread has a slot. */
    private static final ThreadLocal<@Nullable Workers> CURRENT = new ThreadLocal<>();

    /** Whether runs may be due, so that a claim should be attempted for each free slot. */
    final AtomicBoolean mayHaveDueRuns = new AtomicBoolean();

    /** Null unless the application has tenants. */
    private @Nullable FairShares shares;

    private final ThreadPoolExecutor threads;
    private final Runnable onFreeSlot;
    private final @Nullable Simulation simulation;

    /** The limit for {@link #active}. */
    private int slots = 1;

    private boolean limitIncludesWaiting;

    /** The number of runs that have a slot. */
    private int active;

    /** The number of runs that wait on their threads, and have given up their slots. */
    private int waiting;

    Workers(ThreadFactory factory, Runnable onFreeSlot, @Nullable Simulation simulation) {
        this.simulation = simulation;
        this.onFreeSlot = onFreeSlot;
        threads =
                new ThreadPoolExecutor(1, Integer.MAX_VALUE, 1, TimeUnit.MINUTES, new LinkedBlockingQueue<>(), factory);
        threads.allowCoreThreadTimeOut(true);
        Daemons.replaceThreads(threads);
    }

    /** Sets the limit, and whether runs that wait on their threads count against it. */
    synchronized void limit(int runs, boolean includesWaiting) {
        slots = runs;
        limitIncludesWaiting = includesWaiting;
        resizePool();
    }

    synchronized FairShares shares() {
        if (shares == null) {
            shares = new FairShares();
        }
        return shares;
    }

    synchronized int free() {
        return Math.max(0, slots - active);
    }

    /** Executes a task in a slot. Only one thread calls it, after {@link #free} has reported a slot. */
    void execute(StoredRun run, Runnable task, Runnable atEnd) {
        Runnable noteEnd = Contexts.hasTenants() ? shares().noteStart(run) : () -> {};
        adjustCounts(/* moreActive= */ 1, /* moreWaiting= */ 0);
        try {
            Runnable inSlot = () -> run(task, () -> {
                atEnd.run();
                noteEnd.run();
            });
            threads.execute(simulation == null ? inSlot : simulation.inBackground(inSlot));
        } catch (RuntimeException | Error noThread) {
            noteEnd.run();
            adjustCounts(/* moreActive= */ -1, /* moreWaiting= */ 0);
            throw noThread;
        }
    }

    private void run(Runnable task, Runnable atEnd) {
        try {
            CURRENT.set(this);
            task.run();
        } finally {
            atEnd.run();
            adjustCounts(/* moreActive= */ -1, /* moreWaiting= */ 0);
            afterSlotFreed();
        }
    }

    /** Notes that this thread no longer has a slot, and announces the free slot if a run may need it. */
    private void afterSlotFreed() {
        CURRENT.remove();
        if (mayHaveDueRuns.get()) {
            onFreeSlot.run();
        }
    }

    /**
     * Begins a wait. If this thread has a slot, the slot is freed for the duration of the wait, unless waiting runs
     * count against the limit or too many runs are waiting.
     */
    static Wait beginWait() {
        return beginWait(/* forChild= */ false);
    }

    /** Begins a wait. One for a child frees its slot under any limit, because the child may need that slot. */
    static Wait beginWait(boolean forChild) {
        Workers pool = CURRENT.get();
        if (pool == null || !pool.tryGiveUpSlot(forChild)) {
            return () -> {};
        }
        pool.afterSlotFreed();
        return () -> {
            pool.adjustCounts(/* moreActive= */ 1, /* moreWaiting= */ -1);
            CURRENT.set(pool);
        };
    }

    /** Returns whether this thread can wait without delaying another run. */
    static boolean hasSpareThread() {
        Workers pool = CURRENT.get();
        return pool == null || pool.canSpare();
    }

    private synchronized boolean canSpare() {
        return !limitIncludesWaiting && waiting < MAX_SPARE;
    }

    private synchronized boolean tryGiveUpSlot(boolean forChild) {
        if ((limitIncludesWaiting && !forChild) || waiting == MAX_WAITING) {
            return false;
        }
        adjustCounts(/* moreActive= */ -1, /* moreWaiting= */ 1);
        return true;
    }

    private synchronized void adjustCounts(int moreActive, int moreWaiting) {
        active += moreActive;
        waiting += moreWaiting;
        resizePool();
    }

    private synchronized void resizePool() {
        threads.setCorePoolSize(Math.max(slots, active) + waiting);
    }

    /** Returns the number of runs that wait on their threads without a slot. */
    synchronized int waiting() {
        return waiting;
    }

    synchronized boolean isIdle() {
        return active == 0 && waiting == 0;
    }

    void shutdown() {
        threads.shutdown();
    }
}
