package dev.reknit.testkit;

import static dev.reknit.runtime.Guard.policy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.reknit.CircuitBreaker;
import dev.reknit.CircuitBreakerOpenException;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.Guard;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** A test can set the state of a circuit breaker, which it selects by its name or by that of its guard. */
@ReknitTest
class BreakersTest {
    private static final Guard OWN = Guard.of("own", policy(CircuitBreaker.class));
    private static final Guard NAMED =
            Guard.of("named", policy(CircuitBreaker.class).with(CircuitBreaker::name, "shared"));

    @Test
    void forcedOpenLater_rejectsFromThenOn(Breakers breakers) {
        assertThat(OWN.<String, RuntimeException>call(() -> "done")).isEqualTo("done");
        breakers.of(BreakersTest.class, "own").forceOpen();
        assertThatThrownBy(() -> OWN.call(() -> "done")).isInstanceOf(CircuitBreakerOpenException.class);
        assertThat(NAMED.<String, RuntimeException>call(() -> "done")).isEqualTo("done");
    }

    @Test
    void open_rejectsUntilTheDelayIsOver(Breakers breakers, VirtualTime time, Environment environment) {
        breakers.named("shared").open();
        assertThatThrownBy(() -> NAMED.call(() -> "done")).isInstanceOf(CircuitBreakerOpenException.class);

        time.advance(Duration.ofSeconds(5));
        assertThat(NAMED.<String, RuntimeException>call(() -> "trial")).isEqualTo("trial");
        environment.replan();
        assertThat(NAMED.<String, RuntimeException>call(() -> "closed")).isEqualTo("closed");
    }

    @Test
    void halfOpen_opensAfterAFailedTrial_untilItIsReset(Breakers breakers) {
        breakers.of(BreakersTest.class, "own").halfOpen();
        assertThatThrownBy(() -> OWN.call(() -> Integer.parseInt("trial"))).isInstanceOf(NumberFormatException.class);
        assertThatThrownBy(() -> OWN.call(() -> "done")).isInstanceOf(CircuitBreakerOpenException.class);

        breakers.of(BreakersTest.class, "own").reset();
        assertThat(OWN.<String, RuntimeException>call(() -> "done")).isEqualTo("done");
    }

    @Test
    void named_isForcedByItsName(Breakers breakers) {
        breakers.named("shared").forceOpen();
        assertThatThrownBy(() -> NAMED.call(() -> "done")).isInstanceOf(CircuitBreakerOpenException.class);
        assertThat(OWN.<String, RuntimeException>call(() -> "done")).isEqualTo("done");
    }

    @Test
    void breakerThatIsSelectedButNotForced_opensNormally(Breakers breakers, Chaos chaos) {
        breakers.of(BreakersTest.class, "own");
        chaos.in(BreakersTest.class, "own").fail(IllegalStateException::new);
        for (int i = 0; i < 20; i++) {
            catchThrowable(() -> OWN.call(() -> "done"));
        }
        // Rebuilding the plan changes nothing.
        chaos.in(BreakersTest.class, "own").rate(0).hang();
        assertThatThrownBy(() -> OWN.call(() -> "done")).isInstanceOf(CircuitBreakerOpenException.class);
    }

    @Test
    void breakerThatNoCallUses_isReportedAsUnmatched(Breakers breakers) {
        breakers.named("shared").forceOpen();
        breakers.of(BreakersTest.class, "own").forceOpen();
        assertThat(breakers.unmatched().toString()).contains("shared", "BreakersTest.own");
        catchThrowable(() -> OWN.call(() -> "done"));
        catchThrowable(() -> NAMED.call(() -> "done"));
        assertThat(breakers.unmatched()).isEmpty();
    }
}
