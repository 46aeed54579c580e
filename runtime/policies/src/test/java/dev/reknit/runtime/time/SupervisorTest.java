package dev.reknit.runtime.time;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.event.Event;
import dev.reknit.runtime.event.RuntimeCode;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A background task of {@link Daemons} that throws is run again, so an error does not end background work. */
@Timeout(60)
class SupervisorTest {
    private final Deque<Runnable> pending = new ArrayDeque<>();
    private final Scheduler scheduler = (nanos, task) -> {
        pending.add(task);
        return () -> pending.remove(task);
    };
    private final List<Event> events = new ArrayList<>();
    private final AtomicInteger runs = new AtomicInteger();
    private final Environment environment = new Environment(SystemTime.INSTANCE, scheduler, null);
    private final Environment.Binding binding = environment.bind();

    @AfterEach
    void unbind() {
        binding.close();
    }

    private Runnable failing(int times) {
        return () -> {
            if (runs.incrementAndGet() <= times) {
                throw new OutOfMemoryError("injected");
            }
        };
    }

    private void runPending() {
        while (!pending.isEmpty()) {
            pending.remove().run();
        }
    }

    @Test
    void failingTask_isRepeatedUntilItReturnsAndReportedOnce() {
        environment.add(events::add);

        Daemons.schedule(scheduler, 1, failing(3));
        runPending();

        assertThat(runs).hasValue(4);
        assertThat(events).extracting(Event::eventCode).containsExactly(RuntimeCode.BACKGROUND_TASK_FAILED);
    }

    @Test
    void cancelledTask_isNotRepeated() {
        Scheduler.Cancellable handle = Daemons.schedule(scheduler, 1, failing(3));
        pending.remove().run();

        handle.cancel();

        assertThat(pending).isEmpty();
    }

    @Test
    void taskThatHasReplacedItselfBeforeItFails_keepsOneTimer() {
        Scheduler.Cancellable[] timer = new Scheduler.Cancellable[1];
        timer[0] = Daemons.schedule(scheduler, 1, () -> {
            timer[0] = Daemons.reschedule(timer[0], scheduler, 1, runs::incrementAndGet);
            throw new OutOfMemoryError("injected");
        });

        pending.remove().run();

        assertThat(pending).hasSize(1);
    }

    @Test
    void repetitionThatCannotBeScheduled_runsOnTheSameThread() {
        Scheduler exhausted = (nanos, task) -> {
            throw new OutOfMemoryError("again");
        };

        Daemons.supervised(exhausted, failing(1)).run();

        assertThat(runs).hasValue(2);
    }

    @Test
    void poolThatCannotReplaceADeadThreadAtOnce_stillServesItsQueue() throws InterruptedException {
        ThreadPoolExecutor pool =
                new ThreadPoolExecutor(1, 1, 1, TimeUnit.MINUTES, new LinkedBlockingQueue<>(), task -> {
                    if (runs.incrementAndGet() == 2) {
                        throw new OutOfMemoryError("again");
                    }
                    return Daemons.create("pool", task);
                });
        Daemons.replaceThreads(pool);
        Semaphore queued = new Semaphore(0);
        CountDownLatch served = new CountDownLatch(1);

        pool.execute(() -> {
            queued.acquireUninterruptibly();
            throw new OutOfMemoryError("injected");
        });
        pool.execute(served::countDown);
        queued.release();

        served.await();
        pool.shutdown();
    }
}
