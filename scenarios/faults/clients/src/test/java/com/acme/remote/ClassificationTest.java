package com.acme.remote;

import static dev.reknit.runtime.Guard.policy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Checkpointed;
import dev.reknit.Classifier;
import dev.reknit.Classify;
import dev.reknit.Fallback;
import dev.reknit.Hedge;
import dev.reknit.Idempotent;
import dev.reknit.RateLimit;
import dev.reknit.Redundant;
import dev.reknit.Retry;
import dev.reknit.RetryAfter;
import dev.reknit.Verdict;
import dev.reknit.runtime.Guard;
import dev.reknit.runtime.PolicySettings;
import dev.reknit.runtime.Reknit;
import dev.reknit.runtime.classify.SqlFailures;
import dev.reknit.runtime.event.Event;
import dev.reknit.testkit.RecordedEvents;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.VirtualTime;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Policies follow {@code @Classify} and {@code @Idempotent}: these decide which failures and results count, and whether
 * a call that may have been executed is repeated.
 */
@ReknitTest
class ClassificationTest {
    private static final PolicySettings<Retry> RETRY = policy(Retry.class).with(Retry::jitter, 0L);

    private final AtomicInteger attempts = new AtomicInteger();
    private final Service service = new Service();

    /** Treats the result "busy" as a transient failure, and an illegal argument as an answer. Throws for "bug". */
    static final class Words implements Classifier {
        @Override
        public Verdict classify(Throwable failure) {
            return failure instanceof IllegalArgumentException ? Verdict.ANSWER : null;
        }

        @Override
        public Verdict classifyResult(Object result) {
            if (result.equals("bug")) {
                throw new IllegalStateException();
            }
            return result.equals("busy") ? Verdict.TRANSIENT : null;
        }
    }

    static final class Throttled extends IOException implements RetryAfter {
        @Override
        public Duration retryAfter() {
            return Duration.ofSeconds(9);
        }
    }

    interface Payment {
        @Retry
        @Idempotent(false)
        @Classify(connectsOnce = true)
        String charge() throws Exception;
    }

    static class Service {
        int count;

        @Retry(jitter = 0)
        String plain(Callable<String> body) throws Exception {
            return body.call();
        }

        @Retry(jitter = 0)
        @Idempotent(false)
        @Classify(connectsOnce = true)
        String charge(Callable<String> body) throws Exception {
            return body.call();
        }

        @Retry(jitter = 0)
        @Idempotent(false)
        @Classify(value = SqlFailures.class, connectsOnce = true)
        String insert(Callable<String> body) throws Exception {
            return body.call();
        }

        @Idempotent(false)
        @Classify(value = SqlFailures.class, connectsOnce = true)
        String unguarded(Callable<String> body) throws Exception {
            return body.call();
        }

        @Retry(jitter = 0, delay = 1000)
        @RateLimit(1)
        @Idempotent(false)
        String limited() {
            return "paid";
        }

        @Retry(jitter = 0, retryOn = IOException.class, abortOn = ConnectException.class)
        @Classify(causes = true)
        String byCause(Supplier<String> body) {
            return body.get();
        }

        @Fallback(lastKnownGood = true)
        @Classify(Words.class)
        String cached(Callable<String> body) throws Exception {
            return body.call();
        }

        @Retry(jitter = 0)
        @Checkpointed
        @Classify(failIf = "isNegative")
        int counted(Supplier<Integer> results) {
            count++;
            return results.get();
        }

        static boolean isNegative(int result) {
            return result < 0;
        }

        @Redundant(alternates = "other", rethrow = true)
        @Classify(Words.class)
        String alternated(Callable<String> body) throws Exception {
            return body.call();
        }

        String other(Callable<String> body) throws Exception {
            return body.call();
        }
    }

    /** Returns or throws the outcomes in turn, and then repeats the last. */
    private Callable<String> script(Object... outcomes) {
        attempts.set(0);
        return () -> {
            Object outcome = outcomes[Math.min(attempts.getAndIncrement(), outcomes.length - 1)];
            if (outcome instanceof Exception failure) {
                throw failure;
            }
            return (String) outcome;
        };
    }

    @Test
    void wrappedHint_isHonored(VirtualTime time) throws Exception {
        service.plain(script(new UncheckedIOException(new Throttled()), "ok"));
        assertThat(time.now()).isEqualTo(Duration.ofSeconds(9));
    }

    @Test
    void causes_matchBothLists() {
        assertThatThrownBy(() -> service.byCause(() -> {
                    throw new UncheckedIOException(
                            attempts.incrementAndGet() < 2 ? new IOException() : new ConnectException());
                }))
                .hasCauseInstanceOf(ConnectException.class);
        assertThat(attempts).hasValue(2);
    }

    @Test
    void nonIdempotentCall_isRepeatedOnlyUntilItMayHaveBeenExecuted_alsoByOuterCalls() {
        Callable<String> body = script(new ConnectException(), new SocketTimeoutException(), "paid");
        assertThatThrownBy(() -> service.plain(() -> service.charge(body))).isInstanceOf(SocketTimeoutException.class);
        assertThat(attempts).hasValue(2);
    }

    @Test
    void declarationWithoutAPolicy_restrictsOuterCalls(RecordedEvents events) {
        Guard outer = Guard.of("outer", RETRY, Guard.classify(SqlFailures.class));
        Callable<String> body = script(
                new ConnectException(),
                new SQLException("deadlock", "40P01"),
                new SQLException("lost", "08006"),
                "paid");
        assertThatThrownBy(() -> outer.call(() -> service.unguarded(body))).hasMessage("lost");
        assertThat(events.of(Event.PlanFailed.class)).isEmpty();
    }

    @Test
    void innerRetryThatSentARequest_isNotMistakenForUnsent() {
        Callable<String> body = script(new SocketTimeoutException(), new ConnectException());
        assertThatThrownBy(() -> service.charge(() -> service.plain(body))).isInstanceOf(ConnectException.class);
        assertThat(attempts).hasValue(4);
    }

    @Test
    void rejectedAttempt_wasNotExecuted() {
        assertThat(List.of(service.limited(), service.limited())).containsOnly("paid");
    }

    @Test
    void lambda_inheritsTheDeclaration() {
        Callable<String> body = script(new ConnectException(), new IOException(), "paid");
        Payment payment = () -> body.call();
        assertThatThrownBy(payment::charge).isExactlyInstanceOf(IOException.class);
    }

    @Test
    void fallback_replacesFailedResultsButNotAnswers() throws Exception {
        Callable<String> body = script("good", "busy", "busy", new IllegalArgumentException());
        for (int i = 0; i < 3; i++) {
            assertThat(service.cached(body)).isEqualTo("good");
        }
        assertThatThrownBy(() -> service.cached(body)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void retriedResult_isRolledBack() {
        Semaphore failures = new Semaphore(2);
        assertThat(service.counted(() -> failures.tryAcquire() ? -1 : 0)).isZero();
        assertThat(service.count).isEqualTo(1);
    }

    @Test
    void alternates_followTheClassification() throws Exception {
        assertThat(service.alternated(script("busy", "ok"))).isEqualTo("ok");
        assertThat(service.alternated(script("busy"))).isEqualTo("busy");
        assertThatThrownBy(() -> service.alternated(script(new IllegalArgumentException(), "ok")))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void configuration_needsNoAnnotation() throws Exception {
        Reknit.configuration().set(Service.class.getName() + "/plain/Classify/value", Words.class.getName());
        assertThat(service.plain(script("busy", "ok"))).isEqualTo("ok");
        Reknit.configuration().set(Service.class.getName() + "/plain/Idempotent/value", "false");
        assertThat(service.plain(script("busy", "ok"))).isEqualTo("busy");
    }

    @Test
    void guard_takesClassifiersPredicatesAndIdempotency(RecordedEvents events) throws Exception {
        Guard words = Guard.of(
                "words",
                RETRY,
                Guard.classify(Words.class).test(Classify::retryIf, IOException.class, failure -> false));
        assertThatThrownBy(() -> words.call(script("busy", new IOException(), "ok")::call))
                .isInstanceOf(IOException.class);
        assertThat(words.call(script("bug")::call)).isEqualTo("bug");
        assertThat(events.codes()).contains("CLASSIFIER_FAILED");
        assertThatThrownBy(() ->
                        Guard.of("once", RETRY, Guard.idempotent(false)).call(script(new IOException(), "ok")::call))
                .isInstanceOf(IOException.class);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void hedge_isNotWonByAFailedResult_norStartedUnlessIdempotent(boolean idempotent, VirtualTime time)
            throws Exception {
        Guard guard =
                Guard.of("hedged", policy(Hedge.class), Guard.classify(Words.class), Guard.idempotent(idempotent));
        CompletableFuture<String> slow = new CompletableFuture<>();
        CompletionStage<String> result =
                guard.stage(() -> attempts.incrementAndGet() == 1 ? slow : CompletableFuture.completedFuture("busy"));
        time.advance(Duration.ofSeconds(1));
        slow.complete("ok");
        assertThat(result).isCompletedWithValue("ok");
        assertThat(attempts.getAndSet(0)).isEqualTo(idempotent ? 2 : 1);

        assertThat(guard.call(() -> {
                    if (attempts.incrementAndGet() > 1) {
                        return "ok";
                    }
                    time.advance(Duration.ofSeconds(1));
                    return "busy";
                }))
                .isEqualTo(idempotent ? "ok" : "busy");
    }

    @ParameterizedTest
    @ValueSource(strings = {"08007", "40003", "08006", "08001"})
    void refusedReconnection_doesNotShowThatNothingWasExecuted(String state) {
        for (boolean withClassifier : new boolean[] {true, false}) {
            Callable<String> body =
                    script(new IllegalStateException(new SQLException("", state, new ConnectException())));
            assertThatThrownBy(withClassifier ? () -> service.insert(body) : () -> service.charge(body))
                    .hasRootCauseInstanceOf(ConnectException.class);
            assertThat(attempts).hasValue(state.equals("08001") ? 4 : 1);
        }
    }
}
