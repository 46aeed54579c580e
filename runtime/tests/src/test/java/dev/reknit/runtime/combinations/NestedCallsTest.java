package dev.reknit.runtime.combinations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.BreakerScope;
import dev.reknit.Bulkhead;
import dev.reknit.BulkheadException;
import dev.reknit.CircuitBreaker;
import dev.reknit.CircuitBreakerOpenException;
import dev.reknit.Fallback;
import dev.reknit.Key;
import dev.reknit.Retry;
import dev.reknit.Timeout;
import dev.reknit.TimeoutMode;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.view.BreakerView;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A call inside a call that the same breaker or bulkhead has admitted belongs to that call. */
@ReknitTest
class NestedCallsTest {
    private int failuresLeft;

    private String server() {
        if (failuresLeft-- > 0) {
            throw new IllegalStateException("down");
        }
        return "ok";
    }

    @CircuitBreaker(name = "stock", requestVolumeThreshold = 4)
    @Bulkhead(name = "stock", value = 1, waitingTaskQueue = 0)
    class Stock {
        String inner() {
            return server();
        }

        String blocking() {
            return inner();
        }

        String recursive(int depth) {
            return depth == 0 ? server() : recursive(depth - 1);
        }

        @Timeout(mode = TimeoutMode.ABANDON)
        String onAnotherThread() {
            return inner();
        }

        CompletableFuture<String> innerStage(CompletableFuture<String> reply) {
            return reply.thenApply(any -> server());
        }

        CompletableFuture<String> stage(CompletableFuture<String> reply) {
            return innerStage(reply);
        }

        void startOnly(CompletableFuture<String> reply) {
            var unused = innerStage(reply);
        }

        @Retry(maxRetries = 1, delay = 10, jitter = 0)
        String retried() {
            return inner();
        }

        @Retry(maxRetries = 1, delay = 10, jitter = 0)
        CompletableFuture<String> retriedStage() {
            return CompletableFuture.completedFuture(inner());
        }

        CompletableFuture<String> aroundRetriedStage() {
            return retriedStage();
        }

        @Fallback(fallbackMethod = "inner")
        String withFallback() {
            return server();
        }
    }

    private Supplier<String> caller(String shape) {
        Stock stock = new Stock();
        return switch (shape) {
            case "blocking" -> stock::blocking;
            case "recursive" -> () -> stock.recursive(20);
            case "onAnotherThread" -> stock::onAnotherThread;
            default ->
                () -> {
                    CompletableFuture<String> reply = new CompletableFuture<>();
                    CompletableFuture<String> call = stock.stage(reply);
                    reply.complete("");
                    return call.join();
                };
        };
    }

    private static BreakerView breaker() {
        return Environment.current().view().breakers().get(0);
    }

    @ParameterizedTest
    @ValueSource(strings = {"blocking", "recursive", "onAnotherThread", "stage"})
    void afterAnOutage_everyCallSucceeds_andEachFailureCountsOnce(String shape, VirtualTime time) {
        Supplier<String> call = caller(shape);
        failuresLeft = 4;
        for (int i = 1; i <= 4; i++) {
            assertThatThrownBy(call::get).hasMessageEndingWith("down");
            assertThat(breaker().state()).isEqualTo(i < 4 ? "CLOSED" : "OPEN");
        }
        time.advance(Duration.ofSeconds(5));
        for (int i = 0; i < 20; i++) {
            assertThat(call.get()).isEqualTo("ok");
        }
        assertThat(breaker().state()).isEqualTo("CLOSED");
    }

    @Test
    void laterAttempts_ofTheOuterOrTheInnerCall_areNestedToo(VirtualTime time) throws Exception {
        Stock stock = new Stock();
        failuresLeft = 1;
        assertThat(stock.retried()).isEqualTo("ok");
        failuresLeft = 1;
        assertThat(time.await(stock.aroundRetriedStage())).isEqualTo("ok");
        assertThat(breaker())
                .extracting(BreakerView::state, BreakerView::failures)
                .containsExactly("OPEN", 2L);
    }

    @Test
    void fallback_isNotWithinTheFailedAttempt() {
        failuresLeft = 1;
        assertThat(new Stock().withFallback()).isEqualTo("ok");
        assertThat(breaker())
                .extracting(BreakerView::calls, BreakerView::failures)
                .containsExactly(2, 1L);
    }

    @Test
    void callAfterTheMethodHasReturnedItsStage_needsItsOwnPermit() {
        Stock stock = new Stock();
        CompletableFuture<String> reply = new CompletableFuture<>();
        CompletableFuture<String> call = stock.stage(reply);
        assertThatThrownBy(stock::inner).isInstanceOf(BulkheadException.class);
        reply.complete("");
        assertThat(call).isCompletedWithValue("ok");
        assertThat(stock.inner()).isEqualTo("ok");
    }

    @Test
    void innerCallThatOutlivesTheOuter_keepsThePermit_andItsFailureCounts() {
        Stock stock = new Stock();
        failuresLeft = 2;
        for (int i = 0; i < 2; i++) {
            CompletableFuture<String> reply = new CompletableFuture<>();
            stock.startOnly(reply);
            assertThatThrownBy(stock::inner).isInstanceOf(BulkheadException.class);
            reply.complete("");
        }
        assertThatThrownBy(stock::inner).isInstanceOf(CircuitBreakerOpenException.class);
    }

    @CircuitBreaker(name = "prices", requestVolumeThreshold = 2)
    class Prices {
        String inner() {
            return server();
        }

        CompletableFuture<String> inCallback(CompletableFuture<String> reply) {
            return reply.thenApply(any -> inner());
        }
    }

    @Test
    void innerCallOnAThreadOfTheApplication_doesNotKeepTheBreakerHalfOpen(VirtualTime time) {
        Prices prices = new Prices();
        failuresLeft = 2;
        assertThatThrownBy(prices::inner).hasMessage("down");
        assertThatThrownBy(prices::inner).hasMessage("down");
        time.advance(Duration.ofSeconds(5));
        for (int i = 0; i < 3; i++) {
            CompletableFuture<String> reply = new CompletableFuture<>();
            CompletableFuture<String> call = prices.inCallback(reply);
            reply.complete("");
            assertThat(call.isCompletedExceptionally()).isEqualTo(i == 0);
        }
    }

    @CircuitBreaker(scope = BreakerScope.CLASS)
    @Bulkhead(value = 3, waitingTaskQueue = 50, scope = BreakerScope.CLASS)
    static class Mail {
        final List<CompletableFuture<String>> running = new ArrayList<>();

        CompletableFuture<Void> sendAll(int count) {
            CompletableFuture<?>[] sends = new CompletableFuture<?>[count];
            Arrays.setAll(sends, any -> send());
            return CompletableFuture.allOf(sends);
        }

        void startAll(int count) {
            for (int i = 0; i < count; i++) {
                var unused = send();
            }
        }

        CompletableFuture<String> send() {
            running.add(new CompletableFuture<>());
            return running.get(running.size() - 1);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void parallelInnerCalls_stayWithinTheLimit_evenIfTheirCallersHoldAllPermits(int callers, VirtualTime time) {
        Mail mail = new Mail();
        List<CompletableFuture<Void>> calls = new ArrayList<>();
        for (int i = 1; i <= callers; i++) {
            calls.add(mail.sendAll(i < callers ? 1 : 30));
        }
        for (int left = 29 + callers; left > 0; left--) {
            assertThat(mail.running).hasSize(Math.min(3, left));
            mail.running.remove(mail.running.size() - 1).complete("sent");
            time.advance(Duration.ZERO);
        }
        assertThat(calls).allMatch(CompletableFuture::isDone);
        assertThat(Environment.current().view().bulkheads().get(0).running()).isZero();
    }

    @Test
    void innerCallsThatOutliveTheOuter_countWithTheirSuccessesToo(VirtualTime time) {
        Mail mail = new Mail();
        for (int round = 0; round < 20; round++) {
            mail.startAll(10);
            for (int i = 0; i < 10; i++) {
                CompletableFuture<String> send = mail.running.remove(0);
                assertThat(i < 2 ? send.completeExceptionally(new IllegalStateException()) : send.complete("sent"))
                        .isTrue();
                time.advance(Duration.ZERO);
            }
        }
        assertThat(breaker())
                .extracting(BreakerView::opened, BreakerView::failures)
                .containsExactly(0L, 40L);
    }

    static class Tenants {
        @CircuitBreaker(scope = BreakerScope.KEY)
        @Bulkhead(value = 1, scope = BreakerScope.KEY)
        String call(@Key Object tenant, Supplier<String> within) {
            return within.get();
        }
    }

    @Test
    void keys_nestOnlyInTheirOwnCalls() {
        Tenants tenants = new Tenants();
        for (Object key : List.of("a", new ArrayList<>(List.of("mutable")))) {
            assertThat(tenants.call(key, () -> tenants.call("b", () -> tenants.call(key, () -> "ok"))))
                    .isEqualTo("ok");
        }
        assertThat(Environment.current().view().breakers()).hasSize(3).allMatch(each -> each.calls() >= 1);
        assertThat(Environment.current().view().bulkheads().get(0).accepted()).isEqualTo(4);
    }
}
