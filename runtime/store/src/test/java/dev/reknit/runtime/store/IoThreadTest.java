package dev.reknit.runtime.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 1, unit = TimeUnit.MINUTES)
class IoThreadTest {
    private final ThreadPoolExecutor pool = IoThread.pool("test", 1);

    @Test
    void poolThatIsShutDown_endsItsIdleThread() throws Exception {
        pool.setKeepAliveTime(1, TimeUnit.DAYS);
        Thread thread = pool.submit(Thread::currentThread).get();
        while (thread.getState() != Thread.State.TIMED_WAITING) {
            Thread.yield();
        }
        pool.shutdown();
        assertThat(pool.awaitTermination(30, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void taskOfAPool_isNotInterrupted() throws Exception {
        CountDownLatch begun = new CountDownLatch(1);
        CountDownLatch told = new CountDownLatch(1);
        Future<Boolean> interrupted = pool.submit(() -> {
            begun.countDown();
            told.await();
            return Thread.currentThread().isInterrupted();
        });
        begun.await();
        pool.shutdownNow();
        told.countDown();
        assertThat(interrupted.get()).isFalse();
        assertThat(pool.awaitTermination(30, TimeUnit.SECONDS)).isTrue();
    }
}
