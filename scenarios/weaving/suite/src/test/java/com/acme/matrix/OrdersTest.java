package com.acme.matrix;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.scenarios.BeforeLoading;
import dev.reknit.scenarios.Fault;
import dev.reknit.scenarios.Script;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.VirtualTime;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/** Under one class annotation, a failure counts once, however many methods it passes through. */
@ReknitTest
class OrdersTest {
    private final Orders orders = new Orders();
    private final Script script = Script.failingAlways();
    private final Callable<String> body = () -> "attempt " + script.attempt();

    private void isTried(int times, ThrowingCallable call) {
        assertThatThrownBy(call).isInstanceOfAny(Fault.class, IllegalStateException.class);
        assertThat(script.attempts()).isEqualTo(times);
    }

    @Test
    void threeMethodsDeep_makesTheAttemptsOfOneCall() {
        isTried(4, () -> orders.place(body));
    }

    @Test
    void recursiveMethod_makesTheAttemptsOfOneCall() {
        isTried(4, () -> orders.down(5, body));
    }

    @Test
    void wrappedFailure_countsAsTheSameFailure() {
        isTried(4, () -> orders.wrap(body));
    }

    @Test
    void anotherObject_retriesIndependently() {
        Orders other = new Orders();
        isTried(16, () -> orders.load(() -> other.load(body)));
    }

    @Test
    void innerSucceedsOnARetry_outerIsNotRetried() throws Exception {
        Script passing = Script.failing(3);
        assertThat(orders.place(() -> "attempt " + passing.attempt())).isEqualTo("attempt 4");
    }

    @Test
    void laterFailureOfTheOuterMethod_isRetried() {
        Script own = Script.failingAlways();
        assertThatThrownBy(() -> orders.tryFirst(body, () -> "own " + own.attempt()))
                .isInstanceOf(Fault.class);
        assertThat(own.attempts()).isEqualTo(4);
        assertThat(script.attempts()).isEqualTo(16);
    }

    /** Some libraries throw the same exception instance repeatedly. */
    @Test
    void sameExceptionInTheNextCall_isRetriedAgain() {
        RuntimeException only = new IllegalStateException("the only one");
        Callable<String> failing = () -> {
            script.tryOnce();
            throw only;
        };
        isTried(4, () -> orders.load(failing));
        isTried(8, () -> orders.place(failing));
        isTried(12, () -> orders.check(failing));
    }

    @Test
    @BeforeLoading(BeforeLoading.STAGE)
    void nestedStages_makeTheAttemptsOfOneCall(VirtualTime time) throws Exception {
        Callable<CompletionStage<String>> failing = () -> {
            script.tryOnce();
            return CompletableFuture.failedFuture(new IllegalStateException("later"));
        };
        CompletionStage<String> placed = orders.placeLater(failing);
        time.advance(Duration.ofSeconds(1));
        assertThat(placed.toCompletableFuture()).isCompletedExceptionally();
        assertThat(script.attempts()).isEqualTo(4);
    }

    @Test
    @BeforeLoading(BeforeLoading.STAGE)
    void stageThatFailsLater_makesTheAttemptsOfOneCall(VirtualTime time) throws Exception {
        Callable<CompletionStage<String>> failing = () -> {
            script.tryOnce();
            CompletableFuture<String> later = new CompletableFuture<>();
            time.schedule(
                    Duration.ofMillis(10).toNanos(),
                    () -> later.completeExceptionally(new IllegalStateException("later")));
            return later;
        };
        CompletionStage<String> placed = orders.placeLater(failing);
        time.advance(Duration.ofSeconds(1));
        assertThat(placed.toCompletableFuture()).isCompletedExceptionally();
        assertThat(script.attempts()).isEqualTo(4);
    }
}
