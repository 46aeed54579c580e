package dev.reknit.runtime;

import static dev.reknit.runtime.Guard.policy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.reknit.Bulkhead;
import dev.reknit.BulkheadException;
import dev.reknit.Hedge;
import dev.reknit.Retry;
import dev.reknit.Timeout;
import dev.reknit.TimeoutException;
import dev.reknit.TimeoutMode;
import dev.reknit.launcher.ChildJvm;
import dev.reknit.runtime.event.Event;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * In real time, application code never delays a policy's scheduled actions. Blocked tasks are released only at the end.
 */
@org.junit.jupiter.api.Timeout(120)
class OnTimeTest {
    private static final int CORES = Runtime.getRuntime().availableProcessors();

    private final CountDownLatch release = new CountDownLatch(1);
    private volatile boolean stop;

    @AfterEach
    void letGo() {
        stop = true;
        release.countDown();
    }

    private static PolicySettings<Retry> retryOnce() {
        return policy(Retry.class)
                .with(Retry::maxRetries, 1)
                .with(Retry::delay, 20)
                .with(Retry::jitter, 0);
    }

    private static PolicySettings<Timeout> limit(long millis) {
        return policy(Timeout.class).with(Timeout::value, millis);
    }

    /** Checks that timeouts, retries, hedges and queued calls all make progress. */
    private static void allAreOnTime() throws Exception {
        stageThatNeverCompletes_timesOut();
        stageThatFails_isRetried();
        stageThatIsSlow_hasASecond();
        stageThatWaitsForAPermit_getsIt();
        callThatIsSlow_hasASecond();
    }

    private static void stageThatNeverCompletes_timesOut() {
        CompletionStage<String> never = Guard.of("never", limit(50)).stage(CompletableFuture::new);
        assertThatThrownBy(() -> get(never)).hasCauseInstanceOf(TimeoutException.class);
    }

    private static void stageThatFails_isRetried() throws Exception {
        AtomicInteger attempts = new AtomicInteger();
        assertThat(get(Guard.of("retried", retryOnce())
                        .stage(() -> attempts.getAndIncrement() == 0
                                ? CompletableFuture.failedFuture(new IllegalStateException("first"))
                                : CompletableFuture.completedFuture("second"))))
                .isEqualTo("second");
    }

    private static PolicySettings<Hedge> hedge() {
        return policy(Hedge.class).with(Hedge::delay, 20);
    }

    private static void stageThatIsSlow_hasASecond() throws Exception {
        AtomicInteger attempts = new AtomicInteger();
        assertThat(get(Guard.of("hedged stage", hedge())
                        .stage(() -> attempts.getAndIncrement() == 0
                                ? new CompletableFuture<>()
                                : CompletableFuture.completedFuture("second"))))
                .isEqualTo("second");
    }

    private static void stageThatWaitsForAPermit_getsIt() throws Exception {
        Guard one = Guard.of(
                "one at a time", policy(Bulkhead.class).with(Bulkhead::value, 1).with(Bulkhead::waitingTaskQueue, 1));
        CompletableFuture<String> holds = new CompletableFuture<>();
        CompletionStage<String> first = one.stage(() -> holds);
        CompletionStage<String> second = one.stage(() -> CompletableFuture.completedFuture("second"));
        holds.complete("first");
        assertThat(get(first) + get(second)).isEqualTo("firstsecond");
    }

    private static void callThatIsSlow_hasASecond() throws Exception {
        AtomicInteger attempts = new AtomicInteger();
        String answer = Guard.of("hedged", hedge()).call(() -> {
            if (attempts.getAndIncrement() == 0) {
                new CountDownLatch(1).await();
            }
            return "second";
        });
        assertThat(answer).isEqualTo("second");
    }

    private static <T> T get(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(60, TimeUnit.SECONDS);
    }

    private void block() {
        while (!stop) {
            try {
                release.await();
            } catch (InterruptedException ignored) {
                // Ignore the interrupt and keep blocking.
            }
        }
    }

    private void compute() {
        long number = 1;
        while (!stop) {
            number = number * 31 + 7;
        }
        assertThat(number).isOdd();
    }

    @Test
    void commonPoolIsBlocked_allAreOnTime() throws Exception {
        int threads = ForkJoinPool.getCommonPoolParallelism();
        CountDownLatch blocked = new CountDownLatch(threads);
        for (int i = 0; i < threads; i++) {
            ForkJoinPool.commonPool().execute(() -> {
                blocked.countDown();
                block();
            });
        }
        blocked.await();
        allAreOnTime();
    }

    @Test
    void manyRetriedBodiesBlock_allAreOnTime() throws Exception {
        int many = CORES * 4 + 10;
        CountDownLatch blocked = new CountDownLatch(many);
        List<CompletionStage<String>> results = new ArrayList<>();
        for (int i = 0; i < many; i++) {
            AtomicInteger attempts = new AtomicInteger();
            results.add(Guard.of("blocks", retryOnce()).stage(() -> {
                if (attempts.getAndIncrement() == 0) {
                    return CompletableFuture.failedFuture(new IllegalStateException("first"));
                }
                blocked.countDown();
                block();
                return CompletableFuture.completedFuture("late");
            }));
        }
        blocked.await();
        allAreOnTime();
        letGo();
        for (CompletionStage<String> each : results) {
            assertThat(get(each)).isEqualTo("late");
        }
    }

    @Test
    void callbacksOfTimedOutStagesBlock_allAreOnTime() throws Exception {
        int many = CORES * 4;
        CountDownLatch blocked = new CountDownLatch(many);
        Thread test = Thread.currentThread();
        AtomicInteger left = new AtomicInteger(many);
        while (left.getAndDecrement() > 0) {
            CompletionStage<String> never = Guard.of("never", limit(10)).stage(CompletableFuture::new);
            var unused = never.whenComplete((value, failure) -> {
                if (Thread.currentThread() == test) {
                    left.incrementAndGet(); // It timed out before the callback was attached.
                } else {
                    blocked.countDown();
                    block();
                }
            });
        }
        blocked.await();
        allAreOnTime();
    }

    /** They occupy the cores, but neither the threads of other calls nor the carriers of virtual threads. */
    @Test
    @Tag("integration")
    void abandonedAttemptsKeepComputing_otherCallsProceed() throws Exception {
        for (TimeoutMode mode : List.of(TimeoutMode.ABANDON, TimeoutMode.DETACH)) {
            Guard runaway = Guard.of("runaway " + mode, limit(20).with(Timeout::mode, mode));
            for (int i = 0; i < CORES; i++) {
                assertThatThrownBy(() -> runaway.run(this::compute)).isInstanceOf(TimeoutException.class);
            }
        }
        Guard other = Guard.of("other", limit(30_000).with(Timeout::mode, TimeoutMode.ABANDON));
        assertThat(other.call(() -> "at once")).isEqualTo("at once");
        CompletableFuture<String> ofApplication = new CompletableFuture<>();
        Thread.startVirtualThread(() -> ofApplication.complete("ran"));
        assertThat(get(ofApplication)).isEqualTo("ran");
        allAreOnTime();
    }

    @Test
    @Tag("integration")
    void commonPoolHasNoThreads_allAreOnTime() throws Exception {
        run("-Djava.util.concurrent.ForkJoinPool.common.parallelism=0", WithoutCommonPool.class, "all are on time");
    }

    @Test
    @Tag("integration")
    void threadQuotaIsExhausted_isReportedAndAttemptsAreRejected() throws Exception {
        run("-Dreknit/threads/max=1", WithOneThread.class, "[BULKHEAD_FULL]");
    }

    /** Runs a process to its end, and checks its last line of output. */
    private static void run(String option, Class<?> program, String lastLine) throws Exception {
        Process process = ChildJvm.java()
                .options(option)
                .main(program)
                .redirectErrorStream(true)
                .start();
        process.getOutputStream().close();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(said.lines()).last().isEqualTo(lastLine);
        assertThat(process.waitFor()).isZero();
    }

    /** Runs in a separate process, with one thread for attempts. */
    static final class WithOneThread {
        private WithOneThread() {}

        public static void main(String[] args) {
            List<Event> events = new CopyOnWriteArrayList<>();
            Environment.system().add(events::add);
            Guard abandoning = Guard.of("abandoning", limit(20).with(Timeout::mode, TimeoutMode.ABANDON));
            OnTimeTest body = new OnTimeTest();
            Throwable failure;
            do { // On a slow machine, the timeout may expire before an attempt begins.
                failure = catchThrowable(() -> abandoning.run(body::block));
            } while (failure instanceof TimeoutException);
            assertThat(failure).isInstanceOf(BulkheadException.class);
            events.removeIf(each -> !(each instanceof Event.CallRejected));
            System.out.println(events.stream().map(Event::kind).distinct().toList());
        }
    }

    /** Runs in a separate process whose common pool has no threads. */
    static final class WithoutCommonPool {
        private WithoutCommonPool() {}

        public static void main(String[] args) throws Exception {
            allAreOnTime();
            System.out.println("all are on time");
        }
    }
}
