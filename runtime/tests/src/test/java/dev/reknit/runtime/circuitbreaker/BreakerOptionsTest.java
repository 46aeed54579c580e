package dev.reknit.runtime.circuitbreaker;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.BreakerState;
import dev.reknit.BreakerWindow;
import dev.reknit.Bulkhead;
import dev.reknit.BulkheadException;
import dev.reknit.CircuitBreaker;
import dev.reknit.CircuitBreakerOpenException;
import dev.reknit.Classifier;
import dev.reknit.Classify;
import dev.reknit.RateLimit;
import dev.reknit.RateLimitException;
import dev.reknit.Timeout;
import dev.reknit.TimeoutException;
import dev.reknit.Verdict;
import dev.reknit.runtime.scenario.EveryMode;
import dev.reknit.runtime.scenario.Guarded;
import dev.reknit.runtime.scenario.Mode;
import dev.reknit.runtime.scenario.Play;
import dev.reknit.runtime.scenario.Script;
import dev.reknit.runtime.scenario.Series;
import dev.reknit.runtime.scenario.Staged;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Outcomes that do not count, the last failure, the minimum number of calls, and the growing open time. */
class BreakerOptionsTest {
    @CircuitBreaker(requestVolumeThreshold = 4, delay = 100, skipOn = RateLimitException.class)
    @RateLimit(1)
    interface SkipsRejections {}

    @CircuitBreaker(requestVolumeThreshold = 1)
    @RateLimit(1)
    interface Limited {}

    @CircuitBreaker(requestVolumeThreshold = 1, failOn = RateLimitException.class)
    @RateLimit(1)
    interface CountsRejections {}

    @CircuitBreaker(requestVolumeThreshold = 1)
    interface Plain {}

    @CircuitBreaker(requestVolumeThreshold = 1)
    @Classify(OwnDeadline.class)
    interface Classified {}

    static final class OwnDeadline implements Classifier {
        @Override
        public @Nullable Verdict classify(Throwable failure) {
            return null;
        }

        @Override
        public boolean isLocal(Throwable failure) {
            return failure instanceof IllegalStateException;
        }
    }

    @CircuitBreaker(requestVolumeThreshold = 1)
    @Timeout(100)
    @Bulkhead(1)
    interface Queued {}

    @CircuitBreaker(requestVolumeThreshold = 100, minimumCalls = 3)
    interface EarlyByCount {}

    @CircuitBreaker(window = BreakerWindow.TIME, minimumCalls = 3)
    interface EarlyByTime {}

    @CircuitBreaker(requestVolumeThreshold = 3, minimumCalls = 100)
    interface MinimumAboveSize {}

    @CircuitBreaker(requestVolumeThreshold = 4, minimumCalls = 1, failureRatio = 0.75)
    interface Sliding {}

    @CircuitBreaker(requestVolumeThreshold = 1, delay = 100, delayFactor = 2, maxDelay = 500)
    interface Growing {}

    @CircuitBreaker(requestVolumeThreshold = 1, delay = 100, delayFactor = 100)
    interface GrowingToDefault {}

    private static @Nullable Throwable fail(Series series, Guarded guarded) {
        return series.failure(guarded, Script.throwing(new IOException("down")));
    }

    private static @Nullable Throwable succeed(Series series, Guarded guarded) {
        return series.failure(guarded, Script.giving("done"));
    }

    private static CircuitBreakers.Control breaker(Series series) {
        return CircuitBreakers.of(series.environment()).all().get(0);
    }

    @EveryMode
    void callersExceedTheLimitOfADeadServer_opensAndRejectedTrialsDoNotCloseIt(Mode mode) {
        try (Series series = new Series(mode)) {
            Guarded guarded = Play.guarded(SkipsRejections.class);
            for (int second = 0; second < 3; second++) {
                assertThat(fail(series, guarded)).isInstanceOf(IOException.class);
                for (int i = 0; i < 10; i++) {
                    assertThat(fail(series, guarded)).isInstanceOf(RateLimitException.class);
                }
                series.pass(1_000);
            }
            fail(series, guarded);
            assertThat(breaker(series).state()).isEqualTo(BreakerState.OPEN);

            series.pass(100);
            assertThat(fail(series, guarded)).isInstanceOf(RateLimitException.class);
            assertThat(breaker(series).state()).isEqualTo(BreakerState.HALF_OPEN);
            series.pass(900);
            assertThat(succeed(series, guarded)).as("the trial slot is free").isNull();
            assertThat(breaker(series).state()).isEqualTo(BreakerState.CLOSED);
        }
    }

    @EveryMode
    void rejection_countsOnlyIfFailOnListsItsClass(Mode mode) {
        for (Class<?> each : List.of(Limited.class, CountsRejections.class)) {
            try (Series series = new Series(mode)) {
                Guarded guarded = Play.guarded(each);
                succeed(series, guarded);
                assertThat(succeed(series, guarded)).isInstanceOf(RateLimitException.class);
                assertThat(breaker(series).state())
                        .isEqualTo(each == Limited.class ? BreakerState.CLOSED : BreakerState.OPEN);
            }
        }
    }

    @EveryMode
    void rejectionOfANestedCall_doesNotCountEvenIfWrapped(Mode mode) {
        try (Series series = new Series(mode)) {
            Guarded guarded = Play.guarded(Plain.class);
            series.failure(guarded, Script.throwing(new BulkheadException("full")));
            series.failure(guarded, Script.throwing(new IllegalStateException(new BulkheadException("full"))));
            assertThat(breaker(series).view().calls()).isZero();
            assertThat(breaker(series).state()).isEqualTo(BreakerState.CLOSED);
        }
    }

    @EveryMode
    void failureThatAClassifierCallsLocal_doesNotCount(Mode mode) {
        try (Series series = new Series(mode)) {
            Guarded guarded = Play.guarded(Classified.class);
            series.failure(guarded, Script.throwing(new IllegalStateException()));
            assertThat(breaker(series).view().calls()).isZero();
            assertThat(fail(series, guarded)).isInstanceOf(IOException.class);
            assertThat(breaker(series).state()).isEqualTo(BreakerState.OPEN);
        }
    }

    @Test
    void timeoutInTheQueueOfABulkhead_doesNotCount() throws Throwable {
        try (Series series = new Series(Mode.LATER)) {
            Guarded guarded = Play.guarded(Queued.class);
            CompletableFuture<Object> work = new CompletableFuture<>();
            Play.begin(guarded, Staged.returning(work)).toCompletableFuture().cancel(true);
            assertThat(succeed(series, guarded)).isInstanceOf(TimeoutException.class);
            assertThat(breaker(series).state()).isEqualTo(BreakerState.CLOSED);
            work.complete("late");
        }
    }

    @EveryMode
    void open_rejectionsShowTheLastFailureUntilItCloses(Mode mode) {
        try (Series series = new Series(mode)) {
            Guarded guarded = Play.guarded(Plain.class);
            IOException real = new IOException("no route to https://example.com/?password=hunter2");
            series.failure(guarded, Script.throwing(real));
            for (int i = 0; i < 20; i++) {
                assertThat(succeed(series, guarded))
                        .hasNoCause()
                        .hasMessageEndingWith("the last failure was java.io.IOException")
                        .hasMessageNotContaining("hunter2")
                        .isInstanceOfSatisfying(
                                CircuitBreakerOpenException.class,
                                open -> assertThat(open.lastFailure()).isSameAs(real));
            }
            breaker(series).halfOpen();
            assertThat(succeed(series, guarded)).isNull();
            breaker(series).open();
            assertThat(succeed(series, guarded)).hasMessageEndingWith("the next trial is in 5000ms");
        }
    }

    @EveryMode
    void minimumCalls_decideBeforeTheWindowIsFull(Mode mode) {
        for (Class<?> each : List.of(EarlyByCount.class, EarlyByTime.class, MinimumAboveSize.class)) {
            try (Series series = new Series(mode)) {
                Guarded guarded = Play.guarded(each);
                fail(series, guarded);
                fail(series, guarded);
                assertThat(breaker(series).state()).isEqualTo(BreakerState.CLOSED);
                fail(series, guarded);
                assertThat(breaker(series).state()).isEqualTo(BreakerState.OPEN);
            }
        }
    }

    @EveryMode
    void minimumCalls_leaveTheSizeOfTheWindow(Mode mode) {
        try (Series series = new Series(mode)) {
            Guarded guarded = Play.guarded(Sliding.class);
            for (int i = 0; i < 10; i++) {
                succeed(series, guarded);
            }
            fail(series, guarded);
            fail(series, guarded);
            assertThat(breaker(series).state()).isEqualTo(BreakerState.CLOSED);
            fail(series, guarded);
            assertThat(breaker(series).state()).isEqualTo(BreakerState.OPEN);
        }
    }

    @EveryMode
    void trialsFail_openTimeGrowsToTheMaximumAndStartsAgainOnceClosed(Mode mode) {
        try (Series series = new Series(mode)) {
            Guarded guarded = Play.guarded(Growing.class);
            assertThat(openTimes(series, guarded, 5)).containsExactly(100L, 200L, 400L, 500L, 500L);
            succeed(series, guarded);
            assertThat(openTimes(series, guarded, 2)).containsExactly(100L, 200L);
        }
        try (Series series = new Series(mode)) {
            assertThat(openTimes(series, Play.guarded(GrowingToDefault.class), 2))
                    .containsExactly(100L, 1_000L);
        }
    }

    private static List<Long> openTimes(Series series, Guarded guarded, int times) {
        List<Long> millis = new ArrayList<>();
        for (int i = 0; i < times; i++) {
            assertThat(fail(series, guarded)).isInstanceOf(IOException.class);
            millis.add(breaker(series).untilHalfOpen().toMillis());
            series.pass(millis.get(i));
        }
        return millis;
    }
}
