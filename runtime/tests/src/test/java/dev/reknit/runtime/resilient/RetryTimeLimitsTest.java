package dev.reknit.runtime.resilient;

import static dev.reknit.runtime.Guard.policy;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Retry;
import dev.reknit.runtime.Guard;
import dev.reknit.runtime.PolicySettings;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.VirtualTime;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The time limits of retries that have no wait, or a very long one. */
@ReknitTest
class RetryTimeLimitsTest {
    private static final PolicySettings<Retry> ENDLESS =
            policy(Retry.class).with(Retry::maxRetries, -1).with(Retry::jitter, 0);

    private VirtualTime time;
    private int attempts;

    @BeforeEach
    void start(VirtualTime time) {
        this.time = time;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void noWait_endsAtMaxDuration(boolean stage) {
        for (long callTimeout : new long[] {0, 800}) {
            attempts = 0;
            var retry = ENDLESS.with(Retry::maxDuration, 500).with(Retry::callTimeout, callTimeout);
            assertThatThrownBy(() -> read(retry, stage, ofMillis(200))).hasMessageContaining("broken");
            assertThat(attempts).isEqualTo(3);
        }
    }

    @Test
    void noWait_endsAtAnEnclosingLimit() {
        var retry = ENDLESS.with(Retry::maxDuration, 500);
        assertThatThrownBy(() -> Guard.of("outer", retry).call(() -> read(retry, false, ofMillis(200))))
                .hasMessage("broken");
        assertThat(attempts).isEqualTo(3);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void listenerWithTheDefaultLimit_keepsReconnecting(boolean stage) throws Exception {
        assertThat(read(ENDLESS, stage, ofMinutes(10))).isEqualTo(10);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void delayBeyondTheDefaultLimit_needsACallTimeout(boolean stage) throws Exception {
        var slow = ENDLESS.with(Retry::delay, 300_000);
        assertThat(read(slow.with(Retry::callTimeout, 3_600_000), stage, Duration.ZERO))
                .isEqualTo(10);
        assertThatThrownBy(() -> read(slow, stage, Duration.ZERO)).hasMessageContaining("maxDuration");
    }

    /** Makes a call whose tenth attempt succeeds. */
    private int read(PolicySettings<Retry> retry, boolean stage, Duration eachAttempt) throws Exception {
        Guard guard = Guard.of("read", retry);
        return stage
                ? time.await(guard.stage(() -> CompletableFuture.completedFuture(attempt(eachAttempt))))
                : guard.call(() -> attempt(eachAttempt));
    }

    private int attempt(Duration length) throws IOException {
        time.advance(length);
        if (++attempts < 10) {
            throw new IOException("broken");
        }
        return attempts;
    }
}
