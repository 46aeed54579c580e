package dev.reknit.runtime.time;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.event.Listener;
import dev.reknit.runtime.event.RuntimeCode;
import java.lang.reflect.Field;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** If the watchdog's thread does not survive a failure, a test hangs. */
@Timeout(60)
class WatchdogErrorsTest {
    private final TimeoutWatchdog watch = new TimeoutWatchdog(null);

    @Test
    void errorInAnInterrupt_timesOutThisCallAndLaterOnes() throws InterruptedException {
        CountDownLatch timedOut = new CountDownLatch(1);
        Thread caller = new Thread() {
            @Override
            public void run() {
                awaitTimeout();
                timedOut.countDown();
            }

            @Override
            public void interrupt() {
                super.interrupt();
                throw new OutOfMemoryError("injected");
            }
        };
        caller.setDaemon(true);
        caller.start();

        timedOut.await();
        awaitTimeout();
    }

    /** A scan calls no code of the application, so the test breaks it by removing a frame. */
    @Test
    void failedScan_isReportedAndRepeated() throws Exception {
        CountDownLatch reported = new CountDownLatch(1);
        Listener listener = event -> {
            if (event.eventCode() == RuntimeCode.BACKGROUND_TASK_FAILED) {
                reported.countDown();
            }
        };
        Field table = TimeoutWatchdog.class.getDeclaredField("table");
        table.setAccessible(true);
        Frame[] frames = ((FrameTable) table.get(watch)).frames();
        long ticket = watch.enter(TimeUnit.HOURS.toNanos(1), true);
        int other = (int) ticket % frames.length;
        Frame removed = frames[other];
        Environment.system().add(listener);
        try {
            frames[other] = null;
            watch.unpark();
            reported.await();
        } finally {
            frames[other] = removed;
            Environment.system().remove(listener);
        }

        assertThat(watch.leave(ticket)).isTrue();
        awaitTimeout();
    }

    private void awaitTimeout() {
        long ticket = watch.enter(TimeUnit.MILLISECONDS.toNanos(1), true);
        while (!Thread.currentThread().isInterrupted()) {
            LockSupport.park();
        }
        assertThat(watch.leave(ticket)).isFalse();
        watch.leaveLate(ticket);
    }
}
