package com.acme.modifiers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.runtime.Reknit;
import dev.reknit.scenarios.BeforeLoading;
import dev.reknit.scenarios.Fault;
import dev.reknit.scenarios.Script;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.VirtualTime;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Classifiers, idempotence, named configurations and probes change what a policy does. */
@ReknitTest
@Tag("smoke")
class ModifiersTest {
    private record Fake(String name, boolean isHealthy) implements Probed.Server {}

    @Test
    void resultThatIsClassifiedAsAFailure_isRetried() {
        assertThat(new Modified().classified(Script.failing(0))).isEqualTo(3);
    }

    @Test
    void methodThatIsNotIdempotent_isNotRetried() {
        Script script = Script.failing(1);

        assertThatThrownBy(() -> new Modified().notIdempotent(script)).isInstanceOf(Fault.class);
        assertThat(script.attempts()).isOne();
    }

    @Test
    void namedConfiguration_setsTheNumberOfRetries() {
        Reknit.configuration().set("reknit/configs/patient/Retry/maxRetries", "5");

        assertThat(new Modified().configured(Script.failing(5))).isEqualTo(6);
    }

    @Test
    @Timeout(60)
    @BeforeLoading(BeforeLoading.FIELD)
    void memberThatFailsItsProbe_getsNoCalls(VirtualTime time) {
        Probed pool = new Probed(List.of(new Fake("first", false), new Fake("second", true)));

        // Probes run on other threads.
        while (!pool.name().equals("second")) {
            assertThat(Thread.interrupted()).isFalse();
            time.advance(Duration.ofMillis(100));
        }
    }
}
