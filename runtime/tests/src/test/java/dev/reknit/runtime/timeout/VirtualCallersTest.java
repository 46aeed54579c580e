package dev.reknit.runtime.timeout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import dev.reknit.Hedge;
import dev.reknit.Idempotent;
import dev.reknit.Redundant;
import dev.reknit.Timeout;
import dev.reknit.TimeoutException;
import dev.reknit.TimeoutMode;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import jdk.management.VirtualThreadSchedulerMXBean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.MDC;

/** An attempt on another thread gets the kind of thread that its caller has. */
@org.junit.jupiter.api.Timeout(120)
class VirtualCallersTest {
    interface Source {
        Thread read() throws IOException;
    }

    static final class Platform implements Executor {
        @Override
        public void execute(Runnable task) {
            Thread.ofPlatform().name("own").start(task);
        }
    }

    static final class Service {
        private final AtomicBoolean hasHung = new AtomicBoolean();
        private final List<Source> sources = List.of(
                () -> {
                    throw new IOException("down");
                },
                Thread::currentThread);

        @Redundant(from = "sources", timeout = 100_000)
        @Idempotent
        Source source;

        @Timeout(value = 100_000, mode = TimeoutMode.ABANDON)
        <T> T abandoning(Callable<T> body) throws Exception {
            return body.call();
        }

        @Timeout(value = 100_000, mode = TimeoutMode.ABANDON, executor = Platform.class)
        Thread onExecutor() {
            return Thread.currentThread();
        }

        @Timeout(value = 20, mode = TimeoutMode.ABANDON)
        void computeUntil(AtomicBoolean hasEnded, Runnable begun) {
            begun.run();
            while (!hasEnded.get()) {
                Thread.onSpinWait();
            }
        }

        /** The timer starts the second attempt. */
        @Hedge(delay = 1, mode = TimeoutMode.ABANDON)
        Thread hedged() throws InterruptedException {
            if (!hasHung.getAndSet(true)) {
                new CountDownLatch(1).await();
            }
            return Thread.currentThread();
        }
    }

    private final Service service = new Service();

    private static <T> FutureTask<T> start(boolean isVirtual, Callable<T> call) {
        FutureTask<T> task = new FutureTask<>(call);
        (isVirtual ? Thread.ofVirtual() : Thread.ofPlatform()).start(task);
        return task;
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void timeoutHedgeAndPool_runAttemptsOnTheCallersKindOfThread(boolean isVirtual) throws Exception {
        List<Thread> attempts = start(
                        isVirtual,
                        () -> List.of(
                                service.abandoning(Thread::currentThread), service.hedged(), service.source.read()))
                .get();

        assertThat(attempts).allSatisfy(each -> {
            assertThat(each.getName()).startsWith("reknit-attempt-");
            assertThat(each.isVirtual()).isEqualTo(isVirtual);
        });
    }

    @Test
    void manyVirtualCallersAtOnce_takeNoPlatformThread() throws Exception {
        CountDownLatch arrived = new CountDownLatch(2_000);
        List<FutureTask<Boolean>> calls = new ArrayList<>();
        for (long i = arrived.getCount(); i > 0; i--) {
            calls.add(start(
                    true,
                    () -> service.abandoning(() -> {
                        arrived.countDown();
                        arrived.await();
                        return Thread.currentThread().isVirtual();
                    })));
        }

        for (FutureTask<Boolean> each : calls) {
            assertThat(each.get()).isTrue();
        }
    }

    @Test
    void moreEndlessAttemptsThanCarriers_timeOut_andTheAddedCarriersAreRemoved() throws Exception {
        var scheduler = ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class);
        int carriers = Runtime.getRuntime().availableProcessors();
        AtomicBoolean hasEnded = new AtomicBoolean();
        AtomicInteger computing = new AtomicInteger();
        try {
            while (computing.get() <= carriers) {
                FutureTask<Throwable> call = start(
                        true, () -> catchThrowable(() -> service.computeUntil(hasEnded, computing::incrementAndGet)));
                assertThat(call.get()).isInstanceOf(TimeoutException.class);
            }
            assertThat(start(true, () -> "ran").get()).isEqualTo("ran");
        } finally {
            hasEnded.set(true);
        }

        await().forever().until(() -> scheduler.getParallelism() == carriers);
    }

    @Test
    void virtualAttempt_hasTheCallersContext() throws Exception {
        FutureTask<String> call = start(true, () -> {
            MDC.put("request", "a");
            return service.abandoning(() -> MDC.get("request"));
        });

        assertThat(call.get()).isEqualTo("a");
    }

    @Test
    void executor_alsoServesVirtualCallers() throws Exception {
        assertThat(start(true, service::onExecutor).get().getName()).isEqualTo("own");
    }
}
