package com.acme.remote;

import static dev.reknit.runtime.Guard.policy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Classifier;
import dev.reknit.Classify;
import dev.reknit.Hedge;
import dev.reknit.Idempotent;
import dev.reknit.Redundant;
import dev.reknit.RefusedCallException;
import dev.reknit.Retry;
import dev.reknit.Timeout;
import dev.reknit.TimeoutException;
import dev.reknit.TimeoutMode;
import dev.reknit.runtime.Guard;
import dev.reknit.runtime.event.Notice;
import dev.reknit.testkit.RecordedEvents;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.VirtualTime;
import java.io.IOException;
import java.lang.reflect.Method;
import java.net.ConnectException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Mono;

/** A call that is not idempotent is not repeated by the policies of the calls around it. */
@ReknitTest
class EnclosingCallsTest {
    private final AtomicInteger attempts = new AtomicInteger();
    private final Payments payments = new Payments();
    private final Checkout checkout = new Checkout();

    @Classify(connectsOnce = true)
    static class Payments {
        final AtomicInteger charges = new AtomicInteger();

        @Idempotent(false)
        <T> T charge(Callable<T> request) throws Exception {
            charges.incrementAndGet();
            return request.call();
        }

        @Idempotent(false)
        String charge() {
            charges.incrementAndGet();
            return "paid";
        }

        @Idempotent(false)
        CompletableFuture<String> later(CompletableFuture<String> response) {
            charges.incrementAndGet();
            return response;
        }

        @Idempotent(false)
        Mono<String> reactive() {
            return Mono.<String>never().doOnSubscribe(any -> charges.incrementAndGet());
        }
    }

    static class Checkout {
        @Retry(jitter = 0)
        <T> T call(Callable<T> body) throws Exception {
            return body.call();
        }

        @Retry(jitter = 0)
        @Idempotent
        <T> T withKey(Callable<T> body) throws Exception {
            return body.call();
        }

        @Retry(jitter = 0)
        @Timeout(1000)
        CompletionStage<String> stage(Supplier<CompletionStage<String>> body) {
            return body.get();
        }

        @Retry(jitter = 0)
        @Timeout(1000)
        Mono<String> reactive(Supplier<Mono<String>> body) {
            return body.get();
        }

        @Retry(jitter = 0)
        @Timeout(1000)
        @Idempotent(false)
        CompletionStage<String> onExecutor(Payments payments, Executor executor) {
            return CompletableFuture.supplyAsync(() -> payments.charge(), executor);
        }

        @Retry(jitter = 0)
        @Timeout(1000)
        @Idempotent(false)
        Mono<String> afterAnother(Payments payments, Mono<String> first) {
            return first.then(payments.reactive());
        }

        @Retry(jitter = 0)
        @Timeout(value = 1000, mode = TimeoutMode.ABANDON)
        String abandoning(Callable<String> body) throws Exception {
            return body.call();
        }

        @Hedge
        CompletionStage<String> hedged(Supplier<CompletionStage<String>> body) {
            return body.get();
        }

        @Timeout(60_000)
        CompletableFuture<String> guarded(CompletableFuture<String> stage) {
            return stage;
        }

        @Redundant(alternates = "other", rethrow = true)
        String alternated(Callable<String> body) throws Exception {
            return body.call();
        }

        String other(Callable<String> body) throws Exception {
            return body.call();
        }
    }

    static class Pools {
        List<Callable<String>> members;

        @Redundant(from = "members")
        @Classify(RepeatableAlone.class)
        Callable<String> plain;

        @Redundant(from = "members")
        @Idempotent(false)
        Callable<String> once;
    }

    private String chargeAndFail() throws IOException {
        payments.charge();
        throw new IOException("receipt not sent");
    }

    @ParameterizedTest
    @ValueSource(strings = {"method", "nested in itself", "guard", "alternates", "pool"})
    void failureAfterASuccessfulCharge_isNotRepeated(String outer, RecordedEvents events) {
        Pools pools = new Pools();
        pools.members = List.of(this::chargeAndFail, this::chargeAndFail);
        Callable<String> call = switch (outer) {
            case "method" -> () -> checkout.call(this::chargeAndFail);
            case "guard" -> () -> Guard.of("outer", policy(Retry.class)).call(this::chargeAndFail);
            case "alternates" -> () -> checkout.alternated(this::chargeAndFail);
            case "pool" -> pools.plain;
            default ->
                () -> checkout.call(() -> {
                    checkout.call(payments::charge);
                    checkout.call(() -> "another call");
                    throw new IOException();
                });
        };
        assertThatThrownBy(call::call).isInstanceOf(IOException.class);
        assertThat(payments.charges).hasValue(1);
        assertThat(events.of(Notice.class))
                .singleElement()
                .asString()
                .contains("REPEAT_WITHHELD", "Payments.charge()", "declare @Idempotent");
    }

    @Test
    void newExceptionWithoutTheCause_isNotRetried() {
        assertThatThrownBy(() -> checkout.call(() -> {
                    try {
                        return payments.charge(() -> {
                            throw new IOException("reset");
                        });
                    } catch (IOException hidden) {
                        throw new IllegalStateException("payment failed");
                    }
                }))
                .hasMessage("payment failed");
        assertThat(payments.charges).hasValue(1);
    }

    @Test
    void chargeThroughAPool_marksTheEnclosingCall() {
        Pools pools = new Pools();
        pools.members = List.of(() -> "paid " + attempts.incrementAndGet());
        assertThatThrownBy(() -> checkout.call(() -> {
                    throw new IOException(pools.once.call());
                }))
                .hasMessage("paid 1");
    }

    @Test
    void failuresBeforeTheCharge_andEarlierCharges_doNotPreventRetries() throws Exception {
        payments.charge();
        checkout.call(payments::charge);
        assertThat(checkout.<String>call(() -> {
                    if (attempts.incrementAndGet() == 1) {
                        throw new IOException("before the charge");
                    }
                    return payments.charge(() -> {
                        if (attempts.get() == 2) {
                            throw new ConnectException();
                        }
                        return "paid";
                    });
                }))
                .isEqualTo("paid");
        assertThat(attempts).hasValue(3);
    }

    @Test
    void declaredIdempotent_isRepeated() {
        assertThatThrownBy(() -> checkout.withKey(this::chargeAndFail)).isInstanceOf(IOException.class);
        assertThat(payments.charges).hasValue(4);
    }

    @ParameterizedTest
    @ValueSource(strings = {"stage", "Mono", "executor", "Mono that continues later"})
    void timeout_isNotRetried(String kind, VirtualTime time) {
        CompletableFuture<String> first = new CompletableFuture<>();
        List<Runnable> tasks = new ArrayList<>();
        CompletionStage<String> result = switch (kind) {
            case "stage" -> checkout.stage(() -> payments.later(new CompletableFuture<>()));
            case "Mono" -> checkout.reactive(payments::reactive).toFuture();
            case "executor" -> checkout.onExecutor(payments, tasks::add);
            default -> checkout.afterAnother(payments, Mono.fromFuture(first)).toFuture();
        };
        first.complete("");
        time.advance(Duration.ofMinutes(1));
        assertThatThrownBy(result.toCompletableFuture()::join).hasCauseInstanceOf(TimeoutException.class);
        assertThat(payments.charges.get() + tasks.size()).isEqualTo(1);
    }

    @Test
    void stageThatIsRefusedLater_isRetried(VirtualTime time) {
        CompletableFuture<String> refused = new CompletableFuture<>();
        CompletionStage<String> result = checkout.stage(() ->
                payments.later(attempts.incrementAndGet() == 1 ? refused : CompletableFuture.completedFuture("paid")));
        refused.completeExceptionally(new ConnectException());
        time.advance(Duration.ofMillis(1));
        assertThat(result).isCompletedWithValue("paid");
    }

    @Test
    void abandonedAttempt_isNotRetried(VirtualTime time) {
        CompletableFuture<String> response = new CompletableFuture<>();
        assertThatThrownBy(() -> checkout.abandoning(() -> payments.charge(() -> {
                    time.advance(Duration.ofSeconds(2));
                    return response.join();
                })))
                .isInstanceOf(TimeoutException.class);
        response.complete("paid");
        assertThat(payments.charges).hasValue(1);
    }

    @Test
    void abandonedAttemptThatGoesOn_cannotChargeAfterItsRetry(VirtualTime time) throws Exception {
        CompletableFuture<String> resume = new CompletableFuture<>();
        CompletableFuture<String> late = new CompletableFuture<>();
        assertThat(checkout.abandoning(() -> {
                    if (attempts.incrementAndGet() > 1) {
                        return payments.charge();
                    }
                    time.advance(Duration.ofSeconds(2));
                    resume.join();
                    return late.completeAsync(payments::charge, Runnable::run).join();
                }))
                .isEqualTo("paid");
        resume.complete("");
        assertThatThrownBy(late::join).hasCauseInstanceOf(RefusedCallException.class);
        assertThat(payments.charges).hasValue(1);
    }

    @Test
    void hedgedAttempts_chargeOnce(VirtualTime time) {
        CompletableFuture<String> lookup = new CompletableFuture<>();
        CompletableFuture<String> response = new CompletableFuture<>();
        CompletionStage<String> result = checkout.hedged(() -> {
            attempts.incrementAndGet();
            return checkout.guarded(lookup.copy()).thenCompose(any -> payments.later(response));
        });
        time.advance(Duration.ofSeconds(5));
        assertThat(attempts).hasValue(2);
        lookup.complete("");
        response.complete("paid");
        assertThat(result).isCompletedWithValue("paid");
        assertThat(payments.charges).hasValue(1);
    }

    /** Lets the calls within a call decide whether it is repeated, which a declaration would not. */
    static final class RepeatableAlone implements Classifier {
        @Override
        public boolean isIdempotent(Method method, List<Object> arguments) {
            return true;
        }
    }
}
