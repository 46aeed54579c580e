package dev.reknit.runtime.circuitbreaker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.reknit.BreakerScope;
import dev.reknit.BreakerState;
import dev.reknit.CircuitBreaker;
import dev.reknit.CircuitBreakerOpenException;
import dev.reknit.Classifier;
import dev.reknit.Classify;
import dev.reknit.Idempotent;
import dev.reknit.Redundant;
import dev.reknit.Retry;
import dev.reknit.Timeout;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.Guard;
import dev.reknit.runtime.Reknit;
import dev.reknit.testkit.Chaos;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.VirtualTime;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Callers that repeat or interrupt a call behind a breaker.
 *
 * <p>A payment may be repeated if the breaker has rejected it before it ran, but not if the breaker has rejected a
 * later call within it.
 */
@ReknitTest
@SuppressWarnings("NullAway.Init") // The weaver assigns the pool.
class BreakerCallersTest {
    private final Bank bank = new Bank();
    final List<Gateway> gateways = List.of(() -> bank.request(this::charge), () -> this.charges++);

    @Redundant(from = "gateways")
    @Idempotent
    Gateway gateway;

    private int charges;

    interface Gateway {
        @Idempotent(false)
        @Classify(connectsOnce = true)
        void pay();
    }

    @CircuitBreaker(name = "bank", delay = 1_000)
    static class Bank {
        void run(Runnable body) {
            body.run();
        }

        @Idempotent(false)
        void request(Runnable body) {
            body.run();
        }

        @Retry(delay = 2_000)
        @Idempotent(false)
        void pay(Runnable body) {
            body.run();
        }

        @Retry(delay = 2_000)
        @Idempotent(false)
        CompletableFuture<?> payLater(Runnable body) {
            return CompletableFuture.runAsync(body, Runnable::run);
        }

        @Retry(delay = 2_000)
        void read(Runnable body) {
            body.run();
        }

        @Redundant(alternates = "otherwise")
        @Idempotent(false)
        void payOrElse(Runnable body) {
            body.run();
        }

        private void otherwise(Runnable body) {
            body.run();
        }
    }

    @Retry(delay = 2_000)
    @Idempotent(false)
    @Classify(connectsOnce = true)
    @CircuitBreaker
    void delegate(Runnable body) {
        bank.request(body);
    }

    /** The breaker opens during the first charge, and rejects the call for its receipt. */
    private void charge() {
        if (++charges == 1) {
            open();
        }
        bank.run(() -> {});
    }

    private void open() {
        bank.run(() -> {});
        Reknit.circuitBreakers().named("bank").forEach(each -> each.open());
    }

    @ParameterizedTest
    @ValueSource(strings = {"retry", "stage", "enclosing retry", "alternate", "pool"})
    void breakerOpensHalfway_paymentIsNotRepeated(String by, VirtualTime time) {
        assertThatThrownBy(() -> {
                    switch (by) {
                        case "retry" -> bank.pay(this::charge);
                        case "stage" -> await(time, bank.payLater(this::charge));
                        case "enclosing retry" -> delegate(this::charge);
                        case "alternate" -> bank.payOrElse(this::charge);
                        default -> gateway.pay();
                    }
                })
                .isInstanceOf(CircuitBreakerOpenException.class);
        assertThat(charges).isOne();
    }

    @Test
    void breakerOpensHalfway_idempotentCallIsRetried() {
        bank.read(this::charge);
        assertThat(charges).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"retry", "stage", "enclosing retry", "pool"})
    void breakerIsAlreadyOpen_paymentIsMadeByALaterAttempt(String by, VirtualTime time) throws Throwable {
        open();
        switch (by) {
            case "retry" -> bank.pay(() -> charges++);
            case "stage" -> await(time, bank.payLater(() -> charges++));
            case "enclosing retry" -> delegate(() -> charges++);
            default -> gateway.pay();
        }
        assertThat(charges).isOne();
    }

    @Test
    void anotherBreakerWithTheSameNameRejects_paymentIsMadeByALaterAttempt(VirtualTime time) {
        var breaker = Guard.policy(CircuitBreaker.class).with(CircuitBreaker::name, "shop");
        Guard branch =
                Guard.of("branch", breaker.with(CircuitBreaker::scope, BreakerScope.KEY), Guard.idempotent(false));
        Guard payment = Guard.of(
                "payment",
                breaker,
                Guard.policy(Retry.class).with(Retry::delay, 2_000L),
                Guard.policy(Classify.class).with(Classify::connectsOnce, true),
                Guard.idempotent(false));
        branch.call("north", () -> 0);
        var branches = Reknit.circuitBreakers().overAllKeys().get(0);
        branches.forceOpen();
        time.schedule(Duration.ofSeconds(1).toNanos(), branches::reset);
        payment.run(() -> branch.call("north", () -> charges++));
        assertThat(charges).isOne();
    }

    /** A caller may take any time to notice that a parallel call was rejected. */
    @ParameterizedTest
    @CsvSource({"0,0", "300,0", "0,100", "0,2000", "300,1700"})
    void trialsInterruptedAfterARejection_closeTheBreaker(int untilRejection, int untilInterrupt, VirtualTime time) {
        Environment environment = Environment.current();
        Runnable otherCall = () -> {
            try (Environment.Binding ignored = environment.bind()) {
                repeat(1, () -> bank.run(() -> {}));
            }
        };
        open();
        repeat(2, () -> {
            time.advance(Duration.ofSeconds(2));
            bank.run(() -> {
                for (int millis : List.of(untilRejection, untilInterrupt)) {
                    time.advance(Duration.ofMillis(millis));
                    CompletableFuture.runAsync(otherCall, task -> new Thread(task).start())
                            .join();
                }
                throw new IllegalStateException(new InterruptedException());
            });
        });
        assertThat(Reknit.circuitBreakers().named("bank"))
                .map(each -> each.state())
                .containsExactly(BreakerState.CLOSED);
    }

    static class LocalInterrupts implements Classifier {
        @Override
        public boolean isLocal(Throwable failure) {
            return failure instanceof InterruptedException;
        }
    }

    @CircuitBreaker
    @Timeout(2_000)
    @Classify(LocalInterrupts.class)
    int stock(boolean interrupted) throws InterruptedException {
        if (interrupted) {
            throw new InterruptedException();
        }
        return 7;
    }

    @Test
    void interruptsDeclaredLocal_onlyTimeoutsOpenTheBreaker(Chaos chaos) throws Exception {
        repeat(60, () -> stock(true));
        assertThat(stock(false)).isEqualTo(7);

        chaos.in(BreakerCallersTest.class, "stock").hang();
        repeat(19, () -> stock(false));
        assertThatThrownBy(() -> stock(false)).isInstanceOf(CircuitBreakerOpenException.class);
    }

    @Retry(maxRetries = 20, jitter = 0)
    @CircuitBreaker(requestVolumeThreshold = 2)
    static class Expired {
        void blocking() {
            throw new IllegalStateException("certificate expired");
        }

        CompletableFuture<?> stage() {
            return CompletableFuture.failedFuture(new IllegalStateException("certificate expired"));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void manyRejectedRetries_keepTheFailuresOfThisCallOnly(boolean staged, VirtualTime time) {
        ThrowingCallable call = staged ? () -> await(time, new Expired().stage()) : new Expired()::blocking;
        assertThat(catchThrowable(call).getSuppressed())
                .hasSize(8)
                .extracting(Throwable::getMessage)
                .startsWith("certificate expired", "certificate expired");

        Throwable ofNextCall = catchThrowable(call);
        assertThat(ofNextCall).hasNoCause().hasMessageNotContaining("certificate");
        assertThat(ofNextCall.getSuppressed()).hasOnlyElementsOfType(CircuitBreakerOpenException.class);
    }

    private static void await(VirtualTime time, CompletableFuture<?> call) throws Throwable {
        try {
            time.await(call);
        } catch (ExecutionException failed) {
            throw Objects.requireNonNull(failed.getCause());
        }
    }

    private static void repeat(int times, ThrowingCallable call) {
        for (int i = 0; i < times; i++) {
            Throwable unused = catchThrowable(call);
        }
    }
}
