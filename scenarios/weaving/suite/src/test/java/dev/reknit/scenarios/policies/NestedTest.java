package dev.reknit.scenarios.policies;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.CircuitBreakerOpenException;
import dev.reknit.scenarios.Script;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.VirtualTime;
import java.time.Duration;
import org.junit.jupiter.api.Test;

@ReknitTest
class NestedTest {
    private final Nested nested = new Nested();

    @Test
    void innerCall_isCountedOnce_andTakesNoSecondTrial(VirtualTime time) {
        Script script = Script.failing(2);
        assertThatThrownBy(() -> nested.retried(script)).isNotInstanceOf(CircuitBreakerOpenException.class);
        assertThatThrownBy(() -> nested.outer(script)).isInstanceOf(CircuitBreakerOpenException.class);
        time.advance(Duration.ofSeconds(5));
        assertThat(nested.outer(script)).isEqualTo(3);
        assertThat(nested.outer(script)).isEqualTo(4);
    }
}
