package dev.reknit.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.runtime.time.SystemTime;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.MDC;

/** An attempt on another thread gets the context of its caller, leaves none behind, and can be interrupted. */
@Timeout(60)
class DetachedAttemptTest {
    private final ClassLoader before = Thread.currentThread().getContextClassLoader();

    @AfterEach
    void putBack() {
        Thread.currentThread().setContextClassLoader(before);
        MDC.clear();
    }

    @Test
    void attempt_inheritsTheContextOfItsCaller() throws Exception {
        Environment own = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);
        ClassLoader loader = new URLClassLoader(new URL[0]);
        Thread.currentThread().setContextClassLoader(loader);
        MDC.put("request", "17");
        try (Environment.Binding ignored = own.bind();
                Environment.Binding deadline =
                        Deadline.in(own, 3_600_000_000_000L).bind()) {
            DetachedAttempt attempt = new DetachedAttempt(CapturedContext.of(own, DetachedAttemptTest.class), () -> {
                assertThat(Environment.current()).isSameAs(own);
                assertThat(Deadline.remaining()).isPresent();
                assertThat(Thread.currentThread().getContextClassLoader()).isSameAs(loader);
                assertThat(MDC.get("request")).isEqualTo("17");
                return Thread.currentThread();
            });
            attempt.start();
            Thread there = (Thread) attempt.get();
            assertThat(there).isNotSameAs(Thread.currentThread());
            assertThat(there.getName()).startsWith("reknit-attempt-");
            assertThat(there.isDaemon()).isTrue();
        }
    }

    @Test
    void laterAttempt_seesNoContextOfThePreviousOne() throws Exception {
        for (int i = 0; i < 20; i++) {
            DetachedAttempt attempt =
                    new DetachedAttempt(CapturedContext.of(Environment.system(), DetachedAttemptTest.class), () -> {
                        String found = Thread.currentThread().isInterrupted() + " " + MDC.get("request") + " "
                                + Deadline.remaining().isPresent();
                        Thread.currentThread().interrupt();
                        MDC.put("request", "left behind");
                        return found;
                    });
            attempt.start();
            assertThat(attempt.get()).isEqualTo("false null false");
        }
    }

    @Test
    void failure_isTheThrownException() {
        Error failure = new Error("own");
        DetachedAttempt attempt =
                new DetachedAttempt(CapturedContext.of(Environment.system(), DetachedAttemptTest.class), () -> {
                    throw failure;
                });
        attempt.start();
        assertThatThrownBy(attempt::get)
                .isInstanceOf(ExecutionException.class)
                .cause()
                .isSameAs(failure);
    }

    @Test
    void interrupt_reachesTheBody() {
        CountDownLatch running = new CountDownLatch(1);
        DetachedAttempt attempt =
                new DetachedAttempt(CapturedContext.of(Environment.system(), DetachedAttemptTest.class), () -> {
                    running.countDown();
                    new CountDownLatch(1).await();
                    return null;
                });
        attempt.start();
        await(running);
        attempt.interrupt();
        assertThatThrownBy(attempt::get).cause().isInstanceOf(InterruptedException.class);
        attempt.interrupt();
    }

    @Test
    void interruptedBeforeItsStart_doesNotRun() {
        DetachedAttempt attempt =
                new DetachedAttempt(CapturedContext.of(Environment.system(), DetachedAttemptTest.class), () -> "ran");
        attempt.interrupt();
        attempt.run();
        assertThatThrownBy(attempt::get).cause().isInstanceOf(InterruptedException.class);
    }

    private static void await(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException stop) {
            throw new AssertionError(stop);
        }
    }
}
