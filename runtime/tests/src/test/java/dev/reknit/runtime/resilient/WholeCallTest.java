package dev.reknit.runtime.resilient;

import static dev.reknit.runtime.Guard.policy;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.BreakerScope;
import dev.reknit.CircuitBreakerOpenException;
import dev.reknit.Idempotent;
import dev.reknit.Retry;
import dev.reknit.RetryAfter;
import dev.reknit.TimeoutException;
import dev.reknit.TimeoutMode;
import dev.reknit.preset.Resilient;
import dev.reknit.runtime.Deadline;
import dev.reknit.runtime.Guard;
import dev.reknit.runtime.Reknit;
import dev.reknit.runtime.event.Event;
import dev.reknit.testkit.RecordedEvents;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.VirtualTime;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The attributes {@code answers}, {@code callTimeout} and {@code awaitRecovery}, however they are declared. */
@ReknitTest
class WholeCallTest {
    enum Form {
        WOVEN,
        WOVEN_STAGE,
        PROXY,
        GUARD,
        GUARD_STAGE,
        SETTINGS
    }

    private static final class NoSuchCustomer extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    private static final class Busy extends IOException implements RetryAfter {
        private static final long serialVersionUID = 1;

        @Override
        public Duration retryAfter() {
            return ofSeconds(3);
        }
    }

    public interface Remote {
        @Resilient(timeout = 5, callTimeout = 7, timeoutUnit = ChronoUnit.SECONDS, answers = NoSuchCustomer.class)
        @Idempotent
        String handler() throws Exception;

        @Resilient(callTimeout = 60_000, awaitRecovery = true)
        @Idempotent
        String batch() throws Exception;
    }

    private final class Woven implements Remote {
        @Override
        public String handler() throws Exception {
            return blocking();
        }

        @Override
        public String batch() throws Exception {
            return blocking();
        }

        @Resilient(callTimeout = 7_000, answers = NoSuchCustomer.class)
        @Idempotent
        CompletionStage<String> handlerStage() {
            return stage();
        }

        @Resilient(callTimeout = 60_000, awaitRecovery = true)
        @Idempotent
        CompletionStage<String> batchStage() {
            return stage();
        }
    }

    /** The time that each attempt had left when it began. */
    private final List<Duration> deadlines = new ArrayList<>();

    private VirtualTime time;
    private RecordedEvents events;

    /** Answers or throws; returns an empty string for a request that hangs. */
    private Callable<String> server = () -> "";

    @BeforeEach
    void start(VirtualTime time, RecordedEvents events) {
        this.time = time;
        this.events = events;
    }

    @ParameterizedTest
    @EnumSource
    void answer_isNeitherRetriedNorCounted(Form form) {
        Callable<String> call = call(form, false);
        server = () -> {
            throw new NoSuchCustomer();
        };
        for (int i = 0; i < 150; i++) {
            assertThatThrownBy(call::call).isInstanceOf(NoSuchCustomer.class);
        }
        assertThat(deadlines).hasSize(150);

        downUntil(ofSeconds(1_000));
        for (int i = 0; i < 19; i++) {
            assertThatThrownBy(call::call).isInstanceOf(IOException.class);
        }
        assertThatThrownBy(call::call).isInstanceOf(CircuitBreakerOpenException.class);
    }

    @ParameterizedTest
    @EnumSource
    void hang_endsAtTheCallTimeout(Form form) {
        assertThatThrownBy(call(form, false)::call)
                .isInstanceOf(TimeoutException.class)
                .hasMessageContaining("callTimeout");
        assertThat(time.now()).isEqualTo(ofSeconds(7));
        assertThat(deadlines).hasSize(2).startsWith(ofSeconds(5));
        assertThat(deadlines.get(1)).isBetween(ofMillis(1_800), ofSeconds(2));
    }

    @ParameterizedTest
    @EnumSource
    void retryAfterBeyondTheCallTimeout_isNotAwaited(Form form) {
        server = () -> {
            throw new Busy();
        };
        assertThatThrownBy(call(form, false)::call).isInstanceOf(Busy.class);
        assertThat(deadlines).hasSize(3);
        assertThat(time.now()).isBetween(ofSeconds(6), ofMillis(6_200));
    }

    @ParameterizedTest
    @EnumSource
    void outage_isAwaited(Form form) throws Exception {
        downUntil(ofSeconds(50));
        assertThat(call(form, true).call()).isEqualTo("answer");
        assertThat(time.now()).isBetween(ofSeconds(50), ofSeconds(51));
    }

    @ParameterizedTest
    @EnumSource
    void openBreaker_isAwaitedUpToTheCallTimeout(Form form) throws Exception {
        Callable<String> call = call(form, true);
        downUntil(ofSeconds(170));
        assertThatThrownBy(call::call).isInstanceOf(IOException.class);
        assertThat(time.now()).isBetween(ofSeconds(59), ofSeconds(60));
        assertThatThrownBy(call::call).isInstanceOfAny(IOException.class, CircuitBreakerOpenException.class);
        assertThat(time.now()).isBetween(ofSeconds(118), ofSeconds(120));
        events.clear();
        assertThat(call.call()).isEqualTo("answer");
        assertThat(events.of(Event.CallRejected.class)).isNotEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"INTERRUPT", "ABANDON"})
    void callTimeoutBelowTheTimeout_endsTheFirstAttempt(TimeoutMode mode) {
        Reknit.configuration().set("Timeout/mode", mode.name());
        for (long timeout : new long[] {0, 5_000}) {
            Guard guard = Guard.of(
                    "short" + timeout,
                    policy(Resilient.class).with(Resilient::timeout, timeout).with(Resilient::callTimeout, 300),
                    Guard.idempotent(true));
            Duration start = time.now();
            assertThatThrownBy(() -> guard.call(this::blocking)).isInstanceOf(TimeoutException.class);
            assertThat(time.now().minus(start)).isEqualTo(ofMillis(300));
        }
    }

    @Test
    void maxDuration_stillLetsTheLastAttemptFinish() {
        Reknit.configuration().set("Retry/maxDuration", "6s");
        Guard unlimited = Guard.of("unlimited", policy(Resilient.class), Guard.idempotent(true));
        assertThatThrownBy(() -> unlimited.call(this::blocking)).isInstanceOf(TimeoutException.class);
        assertThat(time.now()).isBetween(ofSeconds(10), ofMillis(10_200));

        Duration start = time.now();
        assertThatThrownBy(call(Form.GUARD, false)::call).isInstanceOf(TimeoutException.class);
        assertThat(time.now().minus(start)).isEqualTo(ofSeconds(7));
    }

    @Test
    void failureWhileOthersAreAnswered_usesUpItsRetries() {
        Guard guard = Guard.of(
                "items",
                policy(Resilient.class)
                        .with(Resilient::scope, BreakerScope.KEY)
                        .with(Resilient::callTimeout, 60_000)
                        .with(Resilient::awaitRecovery, true),
                Guard.idempotent(true));
        downUntil(ofSeconds(1_000));
        var sameServer = guard.stage("up", this::stage).toCompletableFuture();
        var otherServer = guard.stage("down", this::stage).toCompletableFuture();
        for (int i = 0; i < 1_000; i++) {
            guard.call("up", () -> "answer");
            time.advance(ofMillis(10));
        }
        assertThat(sameServer).isCompletedExceptionally();
        assertThat(otherServer).isNotDone();
        otherServer.cancel(true);
    }

    @Test
    void awaitRecoveryWithoutLimit_isRejected() {
        assertThatThrownBy(() -> Guard.of(
                                "endless",
                                policy(Resilient.class).with(Resilient::awaitRecovery, true),
                                Guard.idempotent(true))
                        .call(() -> "answer"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("callTimeout");
    }

    @Test
    void retryThatDropsAnAttribute_isReported() {
        Guard.of(
                        "dropped",
                        policy(Resilient.class).with(Resilient::callTimeout, 300),
                        policy(Retry.class),
                        Guard.idempotent(true))
                .call(() -> "answer");
        assertThat(events.only(Event.PolicyWithoutEffect.class).reason()).startsWith("callTimeout");
    }

    @Test
    void copiedAnnotation_defaultsAreNotReportedAsDropped() throws Exception {
        interface Plain {
            @Resilient
            @Idempotent
            String call();
        }
        Resilient written = Plain.class.getMethod("call").getAnnotation(Resilient.class);
        Guard.of("copied", policy(written), policy(Retry.class), Guard.idempotent(true))
                .call(() -> "answer");
        assertThat(events.of(Event.PolicyWithoutEffect.class)).isEmpty();
    }

    private void downUntil(Duration recovery) {
        server = () -> {
            if (time.now().compareTo(recovery) < 0) {
                throw new IOException("refused");
            }
            return "answer";
        };
    }

    /**
     * Returns a call of the server in a form. A batch call awaits a recovery for up to 60 s. Any other has 7 s in all,
     * 5 s for each attempt, and treats {@link NoSuchCustomer} as an answer.
     */
    private Callable<String> call(Form form, boolean batch) {
        Woven woven = new Woven();
        Remote proxy = Guard.client(Remote.class, (Remote) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Remote.class}, (self, method, arguments) -> blocking()));
        var declared = batch
                ? policy(Resilient.class).with(Resilient::callTimeout, 60_000).with(Resilient::awaitRecovery, true)
                : policy(Resilient.class)
                        .with(Resilient::callTimeout, 7_000)
                        .with(Resilient::answers, NoSuchCustomer.class);
        if (form == Form.SETTINGS) {
            Reknit.configuration().set("reknit/configs/remote/Retry/callTimeout", batch ? "1m" : "7s");
            Reknit.configuration().set("reknit/configs/remote/Retry/awaitRecovery", String.valueOf(batch));
            Reknit.configuration().set("reknit/configs/remote/Retry/answers", NoSuchCustomer.class.getName());
        }
        Guard guard = Guard.of(
                "remote",
                form == Form.SETTINGS ? policy(Resilient.class) : declared,
                Guard.configured("remote"),
                Guard.idempotent(true));
        return switch (form) {
            case WOVEN -> batch ? woven::batch : woven::handler;
            case WOVEN_STAGE -> () -> await(batch ? woven.batchStage() : woven.handlerStage());
            case PROXY -> batch ? proxy::batch : proxy::handler;
            case GUARD, SETTINGS -> () -> guard.call(this::blocking);
            case GUARD_STAGE -> () -> await(guard.stage(this::stage));
        };
    }

    private String await(CompletionStage<String> stage) throws Exception {
        try {
            return time.await(stage);
        } catch (ExecutionException failed) {
            throw (Exception) failed.getCause();
        }
    }

    private String request() throws Exception {
        deadlines.add(Deadline.remaining().orElseThrow());
        return server.call();
    }

    private String blocking() throws Exception {
        String answer = request();
        if (answer.isEmpty()) {
            time.sleep(Duration.ofHours(1).toNanos());
        }
        return answer;
    }

    private CompletionStage<String> stage() {
        try {
            String answer = request();
            return answer.isEmpty() ? new CompletableFuture<>() : CompletableFuture.completedFuture(answer);
        } catch (Exception failure) {
            return CompletableFuture.failedFuture(failure);
        }
    }
}
