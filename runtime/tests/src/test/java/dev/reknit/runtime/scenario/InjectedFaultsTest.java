package dev.reknit.runtime.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.reknit.CircuitBreaker;
import dev.reknit.CircuitBreakerOpenException;
import dev.reknit.Retry;
import dev.reknit.testkit.Breakers;
import dev.reknit.testkit.Chaos;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.VirtualTime;
import java.io.IOException;
import java.time.Duration;

/** The testkit's faults and breakers, in every kind of guarded call. */
@ReknitTest
class InjectedFaultsTest {
    @Retry(maxRetries = 2, jitter = 0)
    interface Retrying {}

    @CircuitBreaker(requestVolumeThreshold = 2)
    interface Broken {}

    @EveryMode
    void firstAttemptsFail_nextAttemptReachesTheBody(Mode mode, Chaos chaos, VirtualTime time) throws Throwable {
        Guarded guarded = Play.guarded(Retrying.class);
        Script script = Script.giving("done");
        chaos.in(guarded.getClass()).first(2).fail(IOException::new);
        assertThat(Play.call(mode, guarded, script, time)).isEqualTo("done");
        assertThat(script.attempts()).isEqualTo(1);
        assertThat(chaos.struck()).isEqualTo(2);
    }

    @EveryMode
    void allAttemptsFail_failureReachesTheCaller(Mode mode, Chaos chaos, VirtualTime time) {
        Guarded guarded = Play.guarded(Retrying.class);
        Script script = Script.giving("never");
        IOException failure = new IOException();
        chaos.everywhere().fail(() -> failure);
        assertThat(catchThrowable(() -> Play.call(mode, guarded, script, time))).isSameAs(failure);
        assertThat(script.attempts()).isZero();
        assertThat(chaos.struck()).isEqualTo(3);
    }

    @EveryMode
    void attemptIsDelayed_bodyRunsAfterIt(Mode mode, Chaos chaos, VirtualTime time) throws Throwable {
        Guarded guarded = Play.guarded(Retrying.class);
        chaos.in(guarded.getClass()).first(1).delay(Duration.ofMillis(300));
        chaos.in(guarded.getClass()).first(1).delay(Duration.ofMillis(40));
        Script script = Script.of(() -> time.now());
        assertThat(Play.call(mode, guarded, script, time)).isEqualTo(Duration.ofMillis(340));
        assertThat(chaos.struck()).isEqualTo(1);
    }

    @EveryMode
    void forcedOpenBeforeTheFirstCall_rejects(Mode mode, Breakers breakers, VirtualTime time) throws Throwable {
        Guarded guarded = Play.guarded(Broken.class);
        Breakers.Chosen breaker = breakers.of(guarded.getClass(), name(mode));
        breaker.forceOpen();
        Script script = Script.giving("done");
        assertThat(catchThrowable(() -> Play.call(mode, guarded, script, time)))
                .isInstanceOf(CircuitBreakerOpenException.class);
        assertThat(script.attempts()).isZero();
        breaker.reset();
        assertThat(Play.call(mode, guarded, script, time)).isEqualTo("done");
    }

    private static String name(Mode mode) {
        return mode.isMethod() ? mode.method() : mode.method() + "(Script)";
    }

    @EveryMode
    void forcedClosedOrDisabled_staysSoDespiteFailures(Mode mode, Breakers breakers, VirtualTime time) {
        Guarded guarded = Play.guarded(Broken.class);
        Breakers.Chosen breaker = breakers.of(guarded.getClass(), name(mode));
        breaker.forceClosed();
        failTimes(5, mode, guarded, time);
        breaker.disable();
        failTimes(5, mode, guarded, time);
    }

    private static void failTimes(int times, Mode mode, Guarded guarded, VirtualTime time) {
        for (int i = 0; i < times; i++) {
            assertThat(catchThrowable(() -> Play.call(mode, guarded, Script.throwing(new IOException()), time)))
                    .isInstanceOf(IOException.class);
        }
    }
}
