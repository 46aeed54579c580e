package dev.reknit.runtime;

import dev.reknit.runtime.internal.Host;
import dev.reknit.runtime.time.Clock;
import dev.reknit.runtime.time.Scheduler.Cancellable;
import dev.reknit.runtime.time.SystemTime;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** The delay between two attempts. It ends early when the call {@linkplain Run#isStopped() is stopped}. */
final class Pause {
    private Pause() {}

    /** Blocks for the delay. */
    static void sleep(Run run, long nanos) throws InterruptedException {
        Clock clock = run.environment().clock();
        if (nanos <= 0 || clock != SystemTime.INSTANCE || !Host.isAnyOpen() || Host.isClosingThread()) {
            clock.sleep(nanos);
            return;
        }
        CountDownLatch stopped = new CountDownLatch(1);
        Runnable listener = () -> {
            if (run.hasHostStopped()) {
                stopped.countDown();
            }
        };
        Host.addListener(listener);
        try {
            listener.run();
            boolean _ = stopped.await(nanos, TimeUnit.NANOSECONDS);
        } finally {
            Host.removeListener(listener);
        }
    }

    /** Schedules a task for the end of the delay. */
    static Cancellable schedule(Run run, long nanos, Runnable task) {
        if (!Host.isAnyOpen()) {
            return run.environment().scheduler().schedule(nanos, task);
        }
        Scheduled scheduled = new Scheduled(run, task);
        scheduled.start(nanos);
        return scheduled;
    }

    /**
     * A scheduled task. The timer, the stopping container and a cancelling caller race to remove the listener, and only
     * the winner acts.
     */
    private static final class Scheduled implements Cancellable {
        private final Run run;
        private final Runnable task;
        private final Runnable listener = this::endIfStopped;
        private Cancellable timer = () -> {};

        Scheduled(Run run, Runnable task) {
            this.run = run;
            this.task = task;
        }

        synchronized void start(long nanos) {
            Host.addListener(listener);
            timer = run.environment().scheduler().schedule(nanos, () -> {
                if (Host.removeListener(listener)) {
                    task.run();
                }
            });
            endIfStopped();
        }

        private synchronized void endIfStopped() {
            if (run.hasHostStopped() && Host.removeListener(listener)) {
                timer.cancel();
                timer = run.environment().scheduler().schedule(0, task);
            }
        }

        @Override
        public synchronized void cancel() {
            Host.removeListener(listener);
            timer.cancel();
        }
    }
}
