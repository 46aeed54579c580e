package dev.reknit.runtime;

import dev.reknit.runtime.internal.SourceProbe;
import dev.reknit.runtime.time.Daemons;
import dev.reknit.runtime.time.SystemTime;
import java.lang.management.ManagementFactory;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import jdk.management.VirtualThreadSchedulerMXBean;

/**
 * Runs attempts on virtual threads, and keeps those that compute from starving other virtual threads.
 *
 * <p>The JDK does not preempt a virtual thread. So as many endless attempts as there are carriers would stop all other
 * virtual threads, among them the callers that are to abandon these attempts. While attempts run, a periodic check
 * therefore raises the parallelism of the JDK's scheduler by the number of attempts that are runnable in two checks in
 * a row, and lowers it when they wait or end. A runnable attempt may also just be queued, so one check adds at most as
 * many carriers as there are processors.
 */
final class VirtualAttempts {
    /** Whether the parallelism can be changed. Otherwise attempts must run on platform threads. */
    static final boolean ARE_POSSIBLE = !SourceProbe.IN_NATIVE_IMAGE
            && ModuleLayer.boot().findModule("jdk.management").isPresent();

    private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private static final Set<Thread> RUNNING = ConcurrentHashMap.newKeySet();
    private static final AtomicBoolean IS_CHECK_SCHEDULED = new AtomicBoolean();

    // The class's monitor guards these two fields.
    private static Set<Thread> runnableAtLastCheck = Set.of();
    private static int addedCarriers;

    private VirtualAttempts() {}

    static void start(String name, Runnable task) {
        Thread.ofVirtual().name(name).inheritInheritableThreadLocals(false).start(() -> run(task));
    }

    private static void run(Runnable task) {
        try {
            RUNNING.add(Thread.currentThread());
            scheduleCheck();
        } finally {
            // The task completes its attempt, so it must run even if the heap is exhausted.
            try {
                task.run();
            } finally {
                RUNNING.remove(Thread.currentThread());
            }
        }
    }

    private static void scheduleCheck() {
        if (!IS_CHECK_SCHEDULED.get() && IS_CHECK_SCHEDULED.compareAndSet(false, true)) {
            try {
                Daemons.schedule(SystemTime.INSTANCE, CHECK_NANOS, VirtualAttempts::check);
            } catch (Error unscheduled) {
                IS_CHECK_SCHEDULED.set(false);
                throw unscheduled;
            }
        }
    }

    private static synchronized void check() {
        Set<Thread> runnable = new HashSet<>();
        int computing = 0;
        for (Thread each : RUNNING) {
            if (each.getState() == Thread.State.RUNNABLE) {
                runnable.add(each);
                computing += runnableAtLastCheck.contains(each) ? 1 : 0;
            }
        }
        runnableAtLastCheck = runnable;
        int wanted = Math.min(computing, addedCarriers + Runtime.getRuntime().availableProcessors());
        if (wanted != addedCarriers) {
            VirtualThreadSchedulerMXBean scheduler =
                    ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class);
            scheduler.setParallelism(Math.max(1, scheduler.getParallelism() - addedCarriers + wanted));
            addedCarriers = wanted;
            // The scheduler starts a carrier only when it receives a task.
            Thread.startVirtualThread(() -> {});
        }
        // An attempt that begins after the flag is cleared schedules the next check itself.
        IS_CHECK_SCHEDULED.set(false);
        if (addedCarriers > 0 || !RUNNING.isEmpty()) {
            scheduleCheck();
        }
    }
}
