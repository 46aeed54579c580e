package dev.reknit.scenarios.policies;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.reknit.TimeoutException;
import dev.reknit.runtime.Deadline;
import dev.reknit.scenarios.BeforeLoading;
import dev.reknit.scenarios.OwnWeaver;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs in real time, on a platform thread and, if the JVM has them, on a virtual thread. */
@Timeout(60)
@Tag("smoke")
class TimedTest {
    private static final long LIMIT = TimeUnit.MILLISECONDS.toNanos(50);

    private final Timed timed = new Timed();

    @Target(ElementType.METHOD)
    @Retention(RetentionPolicy.RUNTIME)
    @ParameterizedTest
    @MethodSource("threads")
    @interface EveryThread {}

    /** Starts a thread of a kind. */
    interface Start {
        void start(Runnable task);
    }

    static Stream<Start> threads() {
        return Stream.of(Thread.ofPlatform()::start, Thread::startVirtualThread);
    }

    private static <T> T on(Start thread, Callable<T> task) throws Exception {
        CompletableFuture<T> result = new CompletableFuture<>();
        thread.start(() -> {
            try {
                result.complete(task.call());
            } catch (Throwable failure) {
                result.completeExceptionally(failure);
            }
        });
        return result.get();
    }

    /** Repeats a call that should end in time: a busy machine can delay any single one beyond the limit. */
    private static <T> T inTime(Start thread, Callable<T> task) throws Exception {
        for (int tries = 1; ; tries++) {
            try {
                return on(thread, task);
            } catch (ExecutionException failure) {
                if (tries == 100 || !(failure.getCause() instanceof TimeoutException)) {
                    throw failure;
                }
            }
        }
    }

    /** Ends only by an interrupt. */
    private static <T> T hang() throws InterruptedException {
        new CountDownLatch(1).await();
        throw new AssertionError("impossible");
    }

    @EveryThread
    void hangs_isInterruptedNotBeforeTheLimitAndTheFlagIsCleared(Start thread) throws Exception {
        long[] took = new long[1];
        boolean flag = on(thread, () -> {
            long begun = System.nanoTime();
            assertThatThrownBy(() -> timed.limited(TimedTest::hang)).isInstanceOf(TimeoutException.class);
            took[0] = System.nanoTime() - begun;
            return Thread.currentThread().isInterrupted();
        });
        assertThat(took[0]).isGreaterThanOrEqualTo(LIMIT);
        assertThat(flag).isFalse();
    }

    @EveryThread
    void inTime_resultIsItsOwn(Start thread) throws Exception {
        assertThat(on(thread, () -> timed.generous(() -> "value"))).isEqualTo("value");
    }

    @EveryThread
    void staticMethodHangs_isInterrupted(Start thread) throws Exception {
        Throwable thrown = on(thread, () -> catchThrowable(() -> Timed.shared(TimedTest::hang)));
        assertThat(thrown).isInstanceOf(TimeoutException.class);
    }

    @EveryThread
    void firstAttemptHangs_secondHasItsOwnTime(Start thread) throws Exception {
        int last = inTime(thread, () -> {
            AtomicInteger attempts = new AtomicInteger();
            return timed.again(() -> attempts.incrementAndGet() == 1 ? hang() : attempts.get());
        });
        assertThat(last).isEqualTo(2);
    }

    @EveryThread
    @BeforeLoading(BeforeLoading.MONITOR)
    @OwnWeaver(OwnWeaver.MONITOR)
    void synchronizedMethodHangs_isInterruptedAndReleasesItsMonitor(Start thread) throws Exception {
        Throwable thrown = on(thread, () -> catchThrowable(() -> timed.exclusive(TimedTest::hang)));
        assertThat(thrown).isInstanceOf(TimeoutException.class);
        assertThat(inTime(thread, () -> timed.exclusive(() -> "free"))).isEqualTo("free");
    }

    @EveryThread
    @BeforeLoading(BeforeLoading.ELSEWHERE)
    void abandonedIgnoresInterrupts_callerGoesOn(Start thread) throws Exception {
        CountDownLatch release = new CountDownLatch(1);
        CompletableFuture<Boolean> interrupted = new CompletableFuture<>();
        // On a busy machine, an attempt may be abandoned before it starts, and then never runs.
        while (!interrupted.isDone()) {
            Throwable thrown = on(
                    thread,
                    () -> catchThrowable(() -> timed.abandoned(() -> {
                        try {
                            hang();
                        } catch (InterruptedException expected) {
                            interrupted.complete(true);
                        }
                        release.await();
                        return "late";
                    })));
            assertThat(thrown).isInstanceOf(TimeoutException.class);
        }
        release.countDown();
    }

    @EveryThread
    @BeforeLoading(BeforeLoading.ELSEWHERE)
    void abandonedInTime_resultIsItsOwn(Start thread) throws Exception {
        Thread there = inTime(thread, () -> timed.abandoned(Thread::currentThread));
        assertThat(there.getName()).startsWith("reknit-attempt-");
    }

    @EveryThread
    @BeforeLoading(BeforeLoading.STAGE)
    void stageNeverCompletes_fails(Start thread) throws Exception {
        CompletableFuture<String> never = new CompletableFuture<>();
        Throwable thrown = on(
                thread,
                () -> catchThrowable(
                        () -> timed.later(never).toCompletableFuture().get()));
        assertThat(thrown).cause().isInstanceOf(TimeoutException.class);
        assertThat(never).isCancelled();
    }

    @EveryThread
    void withinNestedCalls_theEarlierDeadlineIsSeen(Start thread) throws Exception {
        Duration left = inTime(
                thread,
                () -> timed.generous(
                        () -> timed.again(() -> Deadline.remaining().orElseThrow())));
        assertThat(left).isBetween(Duration.ZERO, Duration.ofMillis(50));
        assertThat(on(thread, () -> Deadline.remaining().isPresent())).isFalse();
    }
}
