package dev.reknit.runtime.fallback;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Fallback;
import dev.reknit.Retry;
import dev.reknit.Timeout;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.scenario.Mode;
import dev.reknit.runtime.scenario.Outcome;
import dev.reknit.runtime.scenario.Play;
import dev.reknit.runtime.scenario.Script;
import dev.reknit.runtime.scenario.Series;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A fallback must not hide that its thread was interrupted. */
class FallbackInterruptTest {
    @Retry
    @Fallback(fallbackMethod = "last")
    interface Answered {}

    @Fallback(fallbackMethod = "failing")
    interface Failing {}

    @Timeout(100)
    @Fallback(fallbackMethod = "last")
    interface Timed {}

    @AfterEach
    void clearFlag() {
        Thread.interrupted();
    }

    @ParameterizedTest
    @EnumSource(names = {"BLOCKING", "SLOW_PATH", "LAMBDA"})
    void fallbackReplacesAnInterrupt_flagIsSetAgain(Mode mode) {
        for (Throwable each :
                List.of(new InterruptedException(), new IllegalStateException(new InterruptedException()))) {
            assertThat(Play.play(mode, Answered.class, Script.throwing(each)).value())
                    .isEqualTo("last");
            assertThat(Thread.interrupted()).isTrue();
            assertThat(Play.play(mode, Failing.class, Script.throwing(each)).failure())
                    .hasMessage("fallback");
            assertThat(Thread.interrupted()).isTrue();
        }
    }

    @Test
    void asynchronousMethodThrowsInterruptedException_flagIsSetAgain() throws Throwable {
        try (Series ignored = new Series(Mode.BLOCKING)) {
            assertThat(Play.begin(Play.guarded(Failing.class), Script.throwing(new InterruptedException())))
                    .isCompletedExceptionally();
            assertThat(Thread.interrupted()).isTrue();
        }
    }

    @Test
    void interruptOfAnotherThreadOrOfTheOwnTimeout_setsNoFlag() {
        Play.play(Mode.BLOCKING, Failing.class, Script.throwing(new ExecutionException(new InterruptedException())));
        assertThat(Thread.interrupted()).isFalse();

        Outcome timedOut = Play.play(Mode.BLOCKING, Timed.class, Script.of(() -> {
            Environment.current().clock().sleep(Duration.ofSeconds(1).toNanos());
            return "late";
        }));
        assertThat(timedOut.value()).isEqualTo("last");
        assertThat(Thread.interrupted()).isFalse();
    }
}
