package dev.reknit.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Retry;
import dev.reknit.Timeout;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** An application that depends only on this module, for its guards. */
class GuardAloneTest {
    @Test
    void guard_needsNeitherStateNorDurableObjects() throws Exception {
        AtomicInteger attempts = new AtomicInteger();
        Guard guard = Guard.of(
                "alone",
                Guard.policy(Retry.class).with(Retry::delay, 0).with(Retry::jitter, 0),
                Guard.policy(Timeout.class).with(Timeout::value, 60_000));

        int answered = guard.call(() -> {
            if (attempts.incrementAndGet() < 3) {
                throw new IllegalStateException("not yet");
            }
            return attempts.get();
        });

        assertThat(answered).isEqualTo(3);
        for (String other : new String[] {"state.CheckpointGate", "durable.DurableGate"}) {
            assertThatThrownBy(() -> Class.forName("dev.reknit.runtime." + other))
                    .isInstanceOf(ClassNotFoundException.class);
        }
    }
}
