package dev.reknit.runtime.resilient;

import static dev.reknit.runtime.Guard.policy;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.reknit.CircuitBreakerOpenException;
import dev.reknit.Classify;
import dev.reknit.Idempotent;
import dev.reknit.Retry;
import dev.reknit.preset.Resilient;
import dev.reknit.runtime.Guard;
import dev.reknit.runtime.Reknit;
import dev.reknit.runtime.RepeatableAlone;
import dev.reknit.runtime.classify.HttpFailures;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.VirtualTime;
import java.io.IOException;
import java.net.ConnectException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** With {@code awaitRecovery}, the rejection of a nested call repeats no request that has been executed. */
@ReknitTest
class AwaitedRejectionsTest {
    private static final Duration OUTAGE = ofSeconds(90);

    private final AtomicInteger posts = new AtomicInteger();
    private VirtualTime time;

    @BeforeEach
    void start(VirtualTime time) {
        this.time = time;
    }

    @Test
    void rejectedAudit_doesNotRepeatThePost() {
        postEachOnce(this::create);
    }

    @Test
    void rejectedAudit_doesNotRepeatAStage() {
        postEachOnce(() -> time.await(createLater()));
    }

    @Test
    void rejectedAudit_doesNotRepeatAnAttemptOnAnotherThread() {
        Reknit.configuration().set("Timeout/mode", "ABANDON");
        postEachOnce(this::create);
    }

    @Test
    void rejectedAudit_doesNotRepeatThePostByAnEnclosingRetry() {
        Guard outer = Guard.of("outer", policy(Retry.class));
        postEachOnce(() -> outer.call(this::create));
    }

    @Test
    void rejectedAudit_doesNotRepeatThePostOfANestedCall() {
        postEachOnce(() -> importItem(this::createWithoutWaiting));
    }

    @Test
    void idempotentMethod_awaitsTheNestedBreaker() throws Exception {
        assertThat(importItem(this::audit)).isEqualTo("noted");
        assertThat(time.now()).isGreaterThanOrEqualTo(OUTAGE);
    }

    @Test
    void refusedPayment_waits() throws Exception {
        assertThat(pay(this::post)).isEqualTo("paid");
        assertThat(posts).hasValue(1);
    }

    @Test
    void paymentThatDelegatesToADeclaredCall_waits() throws Exception {
        assertThat(importItem(() -> pay(this::charge))).isEqualTo("paid");
        assertThat(posts).hasValue(1);
    }

    @Test
    void paymentThatDelegatesToAnIdempotentCall_failsWithoutPaying() {
        Guard idempotent = Guard.of("idempotent", policy(Resilient.class), Guard.idempotent(true));
        assertThatThrownBy(() -> pay(() -> idempotent.call(this::post)))
                .isInstanceOf(CircuitBreakerOpenException.class);
        assertThat(posts).hasValue(0);
    }

    private void postEachOnce(Callable<String> call) {
        for (int i = 0; i < 100; i++) {
            var unused = catchThrowable(call::call);
        }
        assertThat(posts).hasValue(100);
        assertThatThrownBy(this::audit).isInstanceOf(CircuitBreakerOpenException.class);
    }

    @Resilient(callTimeout = 120_000, awaitRecovery = true)
    @Classify(HttpFailures.class)
    @Idempotent(false)
    String create() throws IOException {
        posts.incrementAndGet();
        return audit();
    }

    @Resilient(callTimeout = 120_000, awaitRecovery = true)
    @Idempotent(false)
    CompletionStage<String> createLater() throws IOException {
        posts.incrementAndGet();
        return CompletableFuture.completedFuture(audit());
    }

    @Resilient
    @Idempotent(false)
    String createWithoutWaiting() throws IOException {
        posts.incrementAndGet();
        return audit();
    }

    @Resilient
    @Idempotent
    String audit() throws IOException {
        if (time.now().compareTo(OUTAGE) < 0) {
            throw new IOException("503");
        }
        return "noted";
    }

    @Resilient(timeout = 0, callTimeout = 120_000, awaitRecovery = true)
    @Classify(RepeatableAlone.class)
    String importItem(Callable<String> body) throws Exception {
        return body.call();
    }

    @Resilient(callTimeout = 120_000, awaitRecovery = true)
    @Classify(connectsOnce = true)
    @Idempotent(false)
    String pay(Callable<String> body) throws Exception {
        return body.call();
    }

    @Resilient
    @Classify(connectsOnce = true)
    @Idempotent(false)
    String charge() throws ConnectException {
        return post();
    }

    private String post() throws ConnectException {
        if (time.now().compareTo(OUTAGE) < 0) {
            throw new ConnectException();
        }
        posts.incrementAndGet();
        return "paid";
    }
}
