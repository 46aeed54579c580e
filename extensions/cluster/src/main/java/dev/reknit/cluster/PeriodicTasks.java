package dev.reknit.cluster;

import dev.reknit.cluster.internal.monitor.Monitor;
import dev.reknit.cluster.internal.rpc.RequestException;
import dev.reknit.runtime.time.Daemons;
import java.io.IOException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Runs a member's periodic tasks, each on its own thread. A failure is reported, and the task runs again. */
final class PeriodicTasks implements AutoCloseable {
    private static final long BUSY_MILLIS = 150;
    private static final long CALM_MILLIS = 500;

    private final CountDownLatch closed = new CountDownLatch(1);
    private final Monitor monitor;

    /** One run of a task. */
    @FunctionalInterface
    interface Task {
        /** Runs the task once. Returns false if the next run should come soon. */
        boolean run() throws IOException;
    }

    PeriodicTasks(Monitor monitor) {
        this.monitor = monitor;
    }

    /** A task that always runs at the normal interval. */
    @FunctionalInterface
    interface Routine {
        void run() throws IOException;
    }

    void startRoutine(String name, Routine routine) {
        start(name, () -> {
            routine.run();
            return true;
        });
    }

    void start(String name, Task task) {
        Thread thread = new Thread(Daemons.supervised(() -> repeat(task)), "reknit-cluster-" + name);
        thread.setDaemon(true);
        thread.start();
    }

    private void repeat(Task task) {
        try {
            boolean over = closed.getCount() == 0;
            while (!over) {
                over = closed.await(step(task) ? CALM_MILLIS : BUSY_MILLIS, TimeUnit.MILLISECONDS);
            }
        } catch (InterruptedException end) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean step(Task task) {
        try {
            return task.run();
        } catch (IOException | RuntimeException | VirtualMachineError failure) {
            if (closed.getCount() > 0) {
                monitor.reportProblem(ClusterCode.CLUSTER_MAINTENANCE_FAILED.with(
                        failure instanceof RequestException no ? no.why() : failure));
            }
            return true;
        }
    }

    @Override
    public void close() {
        closed.countDown();
    }
}
