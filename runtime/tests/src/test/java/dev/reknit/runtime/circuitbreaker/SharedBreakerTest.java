package dev.reknit.runtime.circuitbreaker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.reknit.BreakerState;
import dev.reknit.BreakerWindow;
import dev.reknit.CircuitBreaker;
import dev.reknit.CircuitBreakerOpenException;
import dev.reknit.Fallback;
import dev.reknit.Retry;
import dev.reknit.Timeout;
import dev.reknit.TimeoutException;
import dev.reknit.TimeoutMode;
import dev.reknit.runtime.Environment;
import dev.reknit.testkit.Breakers;
import dev.reknit.testkit.Chaos;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.VirtualTime;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Callers in one class and a client in another, which share a breaker with the default window of 20.
 *
 * <p>Calls are nested, but an outage must open the breaker after one window of requests, and rare failures must not
 * open it. A <i>helper</i> is a guarded call that always succeeds and makes no request.
 */
@ReknitTest
class SharedBreakerTest {
    private final Client client = new Client();
    private final Service service = new Service();

    /** Selects the requests that fail, by their number. */
    private IntPredicate fails = any -> true;

    private int requests;

    @CircuitBreaker(name = "shared")
    class Client {
        void helper() {}

        void send() {
            request();
        }

        @Retry(maxRetries = 50, jitter = 0, abortOn = CircuitBreakerOpenException.class)
        void retried() {
            request();
        }

        @Fallback(fallbackMethod = "nothing")
        void withFallback() {
            request();
        }

        private void nothing() {}

        CompletableFuture<?> later(CompletableFuture<?> reply) {
            return reply.thenRun(SharedBreakerTest.this::request);
        }
    }

    @CircuitBreaker(name = "shared", skipOn = UnsupportedOperationException.class)
    class Service {
        void blocking(Runnable body) {
            body.run();
        }

        CompletableFuture<?> stage(Supplier<CompletableFuture<?>> body) {
            return body.get();
        }

        void recursive(int depth, Runnable leaf) {
            try {
                if (depth == 0) {
                    leaf.run();
                } else {
                    recursive(depth - 1, leaf);
                }
            } catch (IllegalStateException failure) {
                throw new IllegalStateException("level " + depth);
            }
        }
    }

    @Timeout(mode = TimeoutMode.ABANDON)
    void onAnotherThread() {
        client.send();
    }

    private void request() {
        if (fails.test(++requests)) {
            throw new IllegalStateException("down");
        }
    }

    private static void repeat(int times, Runnable call) {
        for (int i = 0; i < times; i++) {
            Throwable unused = catchThrowable(call::run);
        }
    }

    private static CircuitBreakers.Control breaker() {
        return CircuitBreakers.of(Environment.current()).named("shared").get(0);
    }

    private Runnable body(String shape) {
        return switch (shape) {
            case "loop" -> () -> repeat(1_000, client::send);
            case "default" -> () -> repeat(1, client::send);
            case "fallback" -> client::withFallback;
            case "retries" -> client::retried;
            case "skipped" ->
                () -> {
                    repeat(1, client::send);
                    throw new UnsupportedOperationException();
                };
            default ->
                () -> {
                    repeat(2, client::helper);
                    if (shape.equals("helpers")) {
                        request();
                    }
                    client.retried();
                };
        };
    }

    @ParameterizedTest
    @CsvSource({"loop,20", "default,10", "fallback,10", "retries,20", "skipped,10", "helpers,20", "helpersAndRetries,20"
    })
    void serverDown_getsOneWindowOfRequests(String shape, int withEmptyWindow) {
        Runnable body = body(shape);
        Runnable blocking = () -> service.blocking(body);
        Runnable staged = () -> service.stage(() -> CompletableFuture.runAsync(body, Runnable::run))
                .join();
        for (Runnable call : List.of(blocking, staged)) {
            for (int successes : new int[] {0, 20}) {
                repeat(successes, client::helper);
                requests = 0;
                repeat(30, call);
                assertThat(requests).isEqualTo(successes == 0 ? withEmptyWindow : 10);
                breaker().reset();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 20})
    void failureInARecursion_countsOnce(int successes) {
        Runnable joined = () -> {
            CompletableFuture<Void> reply = new CompletableFuture<>();
            CompletableFuture<?> call = client.later(reply);
            CompletableFuture.runAsync(() -> reply.complete(null)).join();
            call.join();
        };
        for (Runnable leaf : List.of(this::request, client::send, this::onAnotherThread, joined)) {
            repeat(successes, client::helper);
            repeat(1, () -> service.recursive(12, leaf));
            assertThat(breaker().counters().failures()).isEqualTo(requests);
        }
    }

    @Test
    void oneExceptionObject_countsForEachCall() {
        RuntimeException same = new IllegalStateException();
        for (int i = 1; i <= 3; i++) {
            repeat(20, client::helper);
            repeat(
                    2,
                    () -> service.blocking(() -> {
                        throw same;
                    }));
            assertThat(breaker().counters().failures()).isEqualTo(2L * i);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void batchWithOneBadItem_closesTheBreaker_andNeverOpensIt(int bad) {
        client.helper();
        breaker().halfOpen();
        fails = number -> number % 100 == bad;
        repeat(30, () -> service.blocking(() -> repeat(100, client::send)));
        assertThat(requests).isEqualTo(3_000);
        assertThat(breaker().state()).isEqualTo(BreakerState.CLOSED);
    }

    @Test
    void concurrentBatchesWithRareFailures_doNotOpenTheBreaker() {
        fails = number -> number % 10 == 0;
        for (int i = 0; i < 300; i++) {
            var unused = service.stage(() -> {
                repeat(1, client::send);
                return new CompletableFuture<>();
            });
        }
        assertThat(requests).isEqualTo(300);
    }

    @ParameterizedTest
    @CsvSource({"default,1", "loop,20"})
    void trialWhoseInnerCallsAllFail_reopensTheBreaker(String shape, int expected) {
        client.helper();
        breaker().halfOpen();
        service.blocking(body(shape));
        assertThat(requests).isEqualTo(expected);
        assertThat(breaker().state()).isEqualTo(BreakerState.OPEN);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 20})
    void forceOpen_byTheMethod_stopsInnerCalls(int successes, Environment environment) {
        repeat(successes, client::helper);
        service.blocking(() -> {
            CircuitBreakers.of(environment).of(Service.class, "blocking").forEach(CircuitBreakers.Control::forceOpen);
            assertThatThrownBy(client::send).isInstanceOf(CircuitBreakerOpenException.class);
        });
    }

    @Test
    void testkit_findsTheNamedBreakerOfAMethod(Breakers breakers) {
        breakers.of(Client.class, "send").forceOpen();
        assertThatThrownBy(client::send).isInstanceOf(CircuitBreakerOpenException.class);
    }

    @ParameterizedTest
    @CsvSource({"true,1000,7", "false,1000,7", "true,0,21", "false,0,21"})
    void trialsWithoutAnOutcome_closeAfterTheDelayOrAWindow(
            boolean interrupted, int millis, int trials, VirtualTime time) {
        client.helper();
        breaker().halfOpen();
        for (int i = 0; i < trials; i++) {
            assertThat(breaker().state()).isEqualTo(BreakerState.HALF_OPEN);
            if (interrupted) {
                repeat(
                        1,
                        () -> service.blocking(() -> {
                            CompletableFuture.runAsync(() -> repeat(1, client::send), task -> new Thread(task).start())
                                    .join();
                            throw new IllegalStateException(new InterruptedException());
                        }));
            } else {
                client.later(new CompletableFuture<>()).cancel(true);
            }
            time.advance(Duration.ofMillis(millis));
        }
        assertThat(breaker().state()).isEqualTo(BreakerState.CLOSED);
    }

    /** The interrupt may come from the application's time limit, or follow the rejection by another breaker. */
    @Test
    void trialsInterruptedWithoutARejection_failForOneWindow(VirtualTime time) {
        Runnable interrupted = () -> service.blocking(() -> {
            throw new IllegalStateException(new InterruptedException());
        });
        repeat(20, interrupted);
        for (int i = 0; i <= 20; i++) {
            assertThat(breaker().state()).isEqualTo(BreakerState.OPEN);
            time.advance(Duration.ofSeconds(5));
            repeat(1, interrupted);
        }
        repeat(20, interrupted);
        assertThat(breaker().state()).isEqualTo(BreakerState.CLOSED);
    }

    private void sendTwiceWithHelpers() {
        repeat(1, client::send);
        repeat(4, client::helper);
        client.send();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void failingCallsWithHelpersAndAHandledFailure_openTheBreaker_untilTheRecovery(boolean staged, VirtualTime time) {
        Runnable call = staged
                ? () -> service.stage(() -> CompletableFuture.runAsync(this::sendTwiceWithHelpers, Runnable::run))
                        .join()
                : () -> service.blocking(this::sendTwiceWithHelpers);
        repeat(100, call);
        assertThat(requests).isEqualTo(2 * 20);

        time.advance(Duration.ofSeconds(5));
        repeat(100, call);
        assertThat(requests).isEqualTo(2 * 21);

        fails = any -> false;
        time.advance(Duration.ofSeconds(5));
        call.run();
        assertThat(breaker().state()).isEqualTo(BreakerState.CLOSED);
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 30})
    void failingCallsWithHelpers_amongSuccessfulOnes_doNotOpenTheBreaker(int period) {
        fails = number -> (number - 1) / 2 % period == 0;
        repeat(25 * period, () -> service.blocking(this::sendTwiceWithHelpers));
        assertThat(requests).isEqualTo(50 * period);
    }

    @CircuitBreaker(name = "shared", window = BreakerWindow.TIME)
    static class Timed {
        void run(Runnable body) {
            body.run();
        }
    }

    @ParameterizedTest
    @CsvSource({"1,OPEN", "10,CLOSED"})
    void failingCallsWithHelpers_openATimeWindow_ifItHasEnoughOfThem(
            int seconds, BreakerState expected, VirtualTime time) {
        Timed timed = new Timed();
        for (int i = 0; i <= 60; i++) {
            repeat(
                    1,
                    () -> timed.run(() -> {
                        repeat(1, () -> timed.run(this::request));
                        repeat(4, () -> timed.run(() -> {}));
                        timed.run(this::request);
                    }));
            time.advance(Duration.ofSeconds(seconds));
        }
        assertThat(breaker().state()).isEqualTo(expected);
    }

    @Test
    void trialInterruptedByAnEnclosingTimeout_hasFailed(Chaos chaos) {
        client.helper();
        breaker().halfOpen();
        chaos.in(Client.class, "send").hang();
        assertThatThrownBy(this::limited).isInstanceOf(TimeoutException.class);
        assertThat(breaker().state()).isEqualTo(BreakerState.OPEN);
    }

    @Timeout
    void limited() {
        client.send();
    }
}
