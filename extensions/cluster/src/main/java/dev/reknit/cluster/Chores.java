package dev.reknit.cluster;

import java.io.IOException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Runs a member's periodic tasks, each on its own thread. A failure is reported, and the task runs again. */
final class Chores implements AutoCloseable {
    private static final long BUSY_MILLIS = 150;
    private static final long CALM_MILLIS = 500;

    private final CountDownLatch closed = new CountDownLatch(1);
    private final Monitor monitor;

    /** One step. */
    @FunctionalInterface
    interface Chore {
        /** Whether all is well, so that the next step can wait. */
        boolean run() throws IOException;
    }

    Chores(Monitor monitor) {
        this.monitor = monitor;
    }

    /** A step that is never urgent. */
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

    void start(String name, Chore chore) {
        Thread thread = new Thread(() -> repeat(chore), "reknit-cluster-" + name);
        thread.setDaemon(true);
        thread.start();
    }

    private void repeat(Chore chore) {
        try {
            boolean over = false;
            while (!over) {
                over = closed.await(step(chore) ? CALM_MILLIS : BUSY_MILLIS, TimeUnit.MILLISECONDS);
            }
        } catch (InterruptedException end) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean step(Chore chore) {
        try {
            return chore.run();
        } catch (IOException | RuntimeException | VirtualMachineError failure) {
            if (closed.getCount() > 0) {
                monitor.troubled(ClusterCode.CLUSTER_MAINTENANCE_FAILED.with(
                        failure instanceof Unanswered no ? no.why() : failure));
            }
            return true;
        }
    }

    @Override
    public void close() {
        closed.countDown();
    }
}
