package dev.reknit.runtime.time;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.ref.WeakReference;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * A pool reuses its threads, and queues tasks while all are busy. Beyond its core size, only {@code relieve} adds
 * threads. {@code execute} returns whether a thread was available at once.
 */
@Timeout(60)
class WorkerPoolTest {
    private final CountDownLatch release = new CountDownLatch(1);

    /** The numbers of threads that the pool has reported when it was exhausted. */
    private final List<Integer> told = new CopyOnWriteArrayList<>();

    @AfterEach
    void letGo() {
        release.countDown();
    }

    /** Creates a pool with a core size and a maximum size. */
    private WorkerPool pool(int ready, int most) {
        return new WorkerPool("worker-pool-test-", ready, most, told::add);
    }

    private void block() {
        try {
            release.await();
        } catch (InterruptedException stop) {
            throw new AssertionError(stop);
        }
    }

    /** Occupies existing threads. */
    private void occupy(WorkerPool pool, int threads) throws InterruptedException {
        CountDownLatch running = new CountDownLatch(threads);
        for (int i = 0; i < threads; i++) {
            assertThat(pool.execute(() -> {
                        running.countDown();
                        block();
                    }))
                    .isTrue();
        }
        running.await();
    }

    @Test
    void threads_areNamedReusedDaemons() throws Exception {
        WorkerPool pool = pool(1, 1);
        for (int i = 0; i < 3; i++) {
            FutureTask<Thread> task = new FutureTask<>(Thread::currentThread);
            boolean ignored = pool.execute(task);
            assertThat(task.get().getName()).isEqualTo("worker-pool-test-1");
            assertThat(task.get().isDaemon()).isTrue();
        }
    }

    @Test
    void idleThread_doesNotRetainItsLastTask() throws Exception {
        WeakReference<Runnable> task = run(pool(1, 1));
        while (!task.refersTo(null) && !Thread.interrupted()) {
            System.gc();
        }
        assertThat(task.refersTo(null)).isTrue();
    }

    private static WeakReference<Runnable> run(WorkerPool pool) throws Exception {
        FutureTask<String> task = new FutureTask<>(() -> "ran");
        assertThat(pool.execute(task)).isTrue();
        assertThat(task.get()).isEqualTo("ran");
        return new WeakReference<>(task);
    }

    @Test
    void taskThrowsOrInterruptsItself_threadSurvives() throws Exception {
        WorkerPool pool = pool(1, 1);
        boolean first = pool.execute(() -> {
            Thread.currentThread().interrupt();
            throw new AssertionError("lost");
        });
        FutureTask<String> second = new FutureTask<>(() -> "ran");
        boolean ignored = pool.execute(second);
        assertThat(first).isTrue();
        assertThat(second.get()).isEqualTo("ran");
    }

    @Test
    void allThreadsBusy_taskWaitsAndIsReportedOnce() throws Exception {
        WorkerPool pool = pool(2, 2);
        occupy(pool, 2);
        FutureTask<String> waits = new FutureTask<>(() -> "ran");
        assertThat(pool.execute(waits)).isFalse();
        assertThat(pool.execute(() -> {})).isFalse();
        assertThat(told).containsExactly(2);
        release.countDown();
        assertThat(waits.get()).isEqualTo("ran");
    }

    @Test
    void allAreBusy_taskThatMayNotWaitIsNotRun() throws Exception {
        WorkerPool pool = pool(1, 1);
        occupy(pool, 1);
        FutureTask<String> refused = new FutureTask<>(() -> "ran");
        FutureTask<String> waits = new FutureTask<>(() -> "ran");
        assertThat(pool.offer(refused)).isFalse();
        assertThat(pool.execute(waits)).isFalse();
        release.countDown();
        assertThat(waits.get()).isEqualTo("ran");
        assertThat(refused.isDone()).isFalse();
    }

    @Test
    void existingThreadsBlock_moreAreAddedUpToTheMaximum() throws Exception {
        WorkerPool pool = pool(1, 3);
        occupy(pool, 1);
        CountDownLatch running = new CountDownLatch(2);
        for (int i = 0; i < 3; i++) {
            assertThat(pool.execute(() -> {
                        running.countDown();
                        block();
                    }))
                    .isFalse();
        }
        assertThat(told).isEmpty();
        long again = 0;
        while (running.getCount() > 0) {
            again = pool.relieve();
        }
        assertThat(again).isPositive();
        assertThat(told).containsExactly(3);
        release.countDown();
    }

    @Test
    void nothingWaits_noThreadIsAdded() {
        assertThat(pool(1, 3).relieve()).isZero();
        assertThat(told).isEmpty();
    }
}
