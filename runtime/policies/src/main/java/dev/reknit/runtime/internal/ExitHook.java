package dev.reknit.runtime.internal;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * A task for the exit of the JVM. The JVM runs all shutdown hooks concurrently, so this one first lets each
 * {@link Host} close, which normally closes the task's resource and removes the hook. Thread-safe.
 */
public final class ExitHook {
    /**
     * How long to wait for a host to begin closing. A host never begins to close if the application has disabled the
     * host's shutdown hook.
     */
    private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final Thread thread;
    private volatile boolean removed;

    private ExitHook(String name, Runnable task) {
        thread = new Thread(() -> runAfterHosts(task), name);
    }

    /** Registers a task. It never runs if the JVM {@linkplain #isExiting() is exiting} already. */
    public static ExitHook add(String name, Runnable task) {
        ExitHook hook = new ExitHook(name, task);
        try {
            Runtime.getRuntime().addShutdownHook(hook.thread);
        } catch (IllegalStateException exiting) {
            // The JVM is already exiting, so cleanup is left to the host, if there is one.
        }
        return hook;
    }

    /** Returns whether the JVM has started its shutdown hooks. */
    public static boolean isExiting() {
        try {
            Runtime.getRuntime().removeShutdownHook(Thread.currentThread());
            return false;
        } catch (IllegalStateException exiting) {
            return true;
        }
    }

    /** Cancels the task, so that it no longer keeps the application's class loader reachable. Idempotent. */
    public void remove() {
        removed = true;
        try {
            Runtime.getRuntime().removeShutdownHook(thread);
        } catch (IllegalStateException exiting) {
            // The hook can no longer be removed, but it checks the removed flag while it runs.
        }
    }

    private void runAfterHosts(Runnable task) {
        long idleSince = System.nanoTime();
        while (!removed && Host.isAnyOpen() && System.nanoTime() - idleSince < GRACE_NANOS) {
            LockSupport.parkNanos(POLL_NANOS);
            if (Host.isAnyClosing()) {
                idleSince = System.nanoTime();
            }
        }
        if (!removed) {
            task.run();
        }
    }
}
