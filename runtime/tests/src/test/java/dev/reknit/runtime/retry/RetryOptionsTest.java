package dev.reknit.runtime.retry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Backoff;
import dev.reknit.RefusedCallException;
import dev.reknit.Retry;
import dev.reknit.RetryAfter;
import dev.reknit.Timeout;
import dev.reknit.TimeoutMode;
import dev.reknit.runtime.CurrentAttempt;
import dev.reknit.runtime.scenario.EveryMode;
import dev.reknit.runtime.scenario.Guarded;
import dev.reknit.runtime.scenario.Mode;
import dev.reknit.runtime.scenario.Outcome;
import dev.reknit.runtime.scenario.Play;
import dev.reknit.runtime.scenario.Script;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Options of {@code @Retry}: a method can read the number of its attempt and the last failure, and jitter can be
 * proportional to the delay. Jitter never shortens a <i>hint</i>, the delay that a {@link RetryAfter} asks for.
 */
class RetryOptionsTest {
    @Retry(jitter = 0, exposeAttempt = true)
    interface Exposed {}

    @Retry(jitter = 0, exposeAttempt = true)
    @Timeout(mode = TimeoutMode.ABANDON, value = 3_600_000)
    interface ExposedOnOtherThreads {}

    @Retry(maxRetries = 4, delay = 1_000, backoff = Backoff.EXPONENTIAL, jitterRatio = 0.25)
    interface Proportional {}

    @Retry(maxRetries = 1)
    interface Hinted {}

    private static final class Busy extends RuntimeException implements RetryAfter {
        private static final long serialVersionUID = 1;

        @Override
        public Duration retryAfter() {
            return Duration.ofSeconds(5);
        }
    }

    private final List<String> seen = new CopyOnWriteArrayList<>();

    private void note() {
        seen.add(CurrentAttempt.number() + " "
                + CurrentAttempt.lastFailure().map(Throwable::getMessage).orElse("-"));
    }

    private Object failTwice() {
        note();
        if (CurrentAttempt.number() < 3) {
            throw new IllegalStateException("failure" + CurrentAttempt.number());
        }
        return "done";
    }

    @AfterEach
    void nothingIsExposed() {
        assertThatThrownBy(CurrentAttempt::number)
                .isInstanceOf(RefusedCallException.class)
                .hasMessageContaining("exposeAttempt = true");
    }

    @ParameterizedTest
    @EnumSource(
            mode = EnumSource.Mode.EXCLUDE,
            names = {"LATER", "OTHER_THREAD", "LAMBDA_STAGE"})
    void body_readsItsNumberAndTheLastFailure(Mode mode) {
        for (Class<?> each : List.of(Exposed.class, ExposedOnOtherThreads.class)) {
            seen.clear();
            assertThat(Play.play(mode, each, Script.of(this::failTwice)).value())
                    .isEqualTo("done");
            assertThat(seen).containsExactly("1 -", "2 failure1", "3 failure2");
        }
    }

    @Test
    void nestedCalls_eachReadTheirOwn() {
        Guarded inner = Play.guarded(Exposed.class);
        Outcome outcome = Play.play(Mode.BLOCKING, Exposed.class, Script.of(() -> {
            if (CurrentAttempt.number() == 1) {
                throw new IOException("outer");
            }
            inner.call(Script.of(this::failTwice));
            inner.stage(Script.of(() -> {
                note();
                return new CompletableFuture<>();
            }));
            note();
            return "done";
        }));
        assertThat(outcome.value()).isEqualTo("done");
        assertThat(seen).containsExactly("1 -", "2 failure1", "3 failure2", "1 -", "2 outer");
    }

    @Test
    void jitterRatio_spreadsEachWaitInProportion() {
        List<Long> last = new ArrayList<>();
        for (long seed = 0; seed < 50; seed++) {
            List<Long> waits = Play.play(Mode.BLOCKING, Proportional.class, Script.failingTimes(4), seed * 7_919)
                    .waits();
            for (int i = 0; i < 4; i++) {
                assertThat(waits.get(i)).isBetween(750L << i, 1_250L << i);
            }
            last.add(waits.get(3));
        }
        assertThat(Collections.min(last)).isLessThan(7_000);
        assertThat(Collections.max(last)).isGreaterThan(9_000);
    }

    @EveryMode
    void sameHintForAllCallers_theyReturnAtDifferentTimesAndNeverEarlier(Mode mode) {
        List<Long> waits = new ArrayList<>();
        for (long seed = 0; seed < 10; seed++) {
            waits.addAll(Play.play(mode, Hinted.class, Script.giving(new Busy(), "done"), seed * 7_919)
                    .waits());
        }
        assertThat(waits).allMatch(each -> each >= 5_000 && each <= 5_200);
        assertThat(waits.stream().distinct()).hasSizeGreaterThan(5);
    }
}
