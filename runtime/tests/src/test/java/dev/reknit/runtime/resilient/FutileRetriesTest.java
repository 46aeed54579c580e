package dev.reknit.runtime.resilient;

import static dev.reknit.runtime.Guard.policy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.reknit.BreakerScope;
import dev.reknit.Idempotent;
import dev.reknit.Key;
import dev.reknit.Retry;
import dev.reknit.RetryAfter;
import dev.reknit.preset.Resilient;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.Guard;
import dev.reknit.runtime.Reknit;
import dev.reknit.runtime.event.Event;
import dev.reknit.runtime.metrics.Catalogue;
import dev.reknit.testkit.RecordedEvents;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.VirtualTime;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Retries pause while they almost never succeed. No time passes in these calls, since their waits are set to zero. */
@ReknitTest
class FutileRetriesTest {
    private static final class Busy extends IOException implements RetryAfter {
        private static final long serialVersionUID = 1;

        @Override
        public Duration retryAfter() {
            return Duration.ofNanos(1);
        }
    }

    private interface Call {
        void make(Exception failure) throws Exception;
    }

    private int attempts;

    /** How many attempts of a call fail. */
    private int failures = Integer.MAX_VALUE;

    @BeforeEach
    void removeWaitsAndBreaker() {
        Reknit.configuration().set("Retry/delay", "0");
        Reknit.configuration().set("Retry/jitter", "0");
        Reknit.configuration().set("CircuitBreaker/requestVolumeThreshold", "100000");
    }

    @Resilient
    @Idempotent
    void blocking(Exception failure) throws Exception {
        attempt(failure);
    }

    @Resilient
    @Idempotent
    CompletionStage<String> stage(Exception failure) {
        attempts++;
        return CompletableFuture.failedFuture(failure);
    }

    @Resilient(scope = BreakerScope.KEY)
    @Idempotent
    void keyed(@Key int server, Exception failure) throws Exception {
        attempt(failure);
    }

    @Retry(maxRetries = 4)
    void plain(Exception failure) throws Exception {
        attempt(failure);
    }

    @Retry(maxRetries = 4, pauseWhenFutile = true)
    void optedIn(Exception failure) throws Exception {
        attempt(failure);
    }

    @Test
    void hundredFailedRetries_pauseThatKindOnly(VirtualTime time) {
        Guard guard = Guard.of("futile", policy(Resilient.class), Guard.idempotent(true));
        for (Call each :
                new Call[] {this::blocking, this::optedIn, e -> time.await(stage(e)), e -> guard.call(() -> attempt(e))
                }) {
            exhaust(each);
            assertThat(attemptsOf(each, new IOException())).isOne();
            assertThat(attemptsOf(each, new IllegalStateException())).isEqualTo(5);
        }
    }

    @Test
    void pause_isLoggedAndCounted(RecordedEvents events) {
        exhaust(this::blocking);
        events.clear();
        attemptsOf(this::blocking, new IOException());
        assertThat(events.only(Event.GaveUp.class).reason()).contains("paused");
        assertThat(Environment.current().metrics().meters())
                .filteredOn(each -> each.type().equals(Catalogue.RETRIES_PAUSED))
                .extracting(each -> each.value())
                .containsExactly(1L);
    }

    @Test
    void pause_allowsOneRetryASecond_whoseSuccessEndsIt(VirtualTime time) {
        exhaust(this::blocking);
        failures = 1;
        time.advance(Duration.ofMillis(999));
        assertThat(attemptsOf(this::blocking, new IOException())).isOne();
        time.advance(Duration.ofMillis(1));
        for (int i = 0; i < 10; i++) {
            assertThat(attemptsOf(this::blocking, new IOException())).isEqualTo(2);
        }
    }

    @Test
    void retriesThatAlwaysFail_continueIfALaterOneSucceeds() {
        failures = 3;
        for (int i = 0; i < 300; i++) {
            assertThat(attemptsOf(this::blocking, new IOException())).isEqualTo(4);
        }
    }

    @Test
    void pause_isForgottenBeforeTheNextIncident(VirtualTime time) {
        exhaust(this::blocking);
        time.advance(Duration.ofSeconds(5));
        exhaust(this::blocking);
    }

    @Test
    void oneSuccessInTen_keepsTheFirstRetry() {
        for (int i = 0; i < 500; i++) {
            failures = i % 10 == 0 ? 1 : Integer.MAX_VALUE;
            assertThat(attemptsOf(this::blocking, new IOException())).isEqualTo(failures == 1 || i > 111 ? 2 : 5);
        }
    }

    @Test
    void plainRetry_setting_andRetryAfter_neverPause() {
        for (int i = 0; i < 120; i++) {
            assertThat(attemptsOf(this::plain, new IOException())).isEqualTo(5);
            assertThat(attemptsOf(this::blocking, new Busy())).isEqualTo(5);
        }
        Reknit.configuration().set("reknit/defaults/Retry/pauseWhenFutile", "false");
        for (int i = 0; i < 120; i++) {
            assertThat(attemptsOf(this::blocking, new IOException())).isEqualTo(5);
        }
    }

    @Test
    void eachKey_pausesAlone_andOldKeysAreForgotten() {
        exhaust(e -> keyed(0, e));
        assertThat(attemptsOf(e -> keyed(0, e), new IOException())).isOne();
        for (int i = 1; i <= 256; i++) {
            int server = i;
            assertThat(attemptsOf(e -> keyed(server, e), new IOException())).isEqualTo(5);
        }
        assertThat(attemptsOf(e -> keyed(0, e), new IOException())).isEqualTo(5);
    }

    /** Makes the 100 calls, each with five failed attempts, after which retries of that kind pause. */
    private void exhaust(Call call) {
        for (int i = 0; i < 100; i++) {
            assertThat(attemptsOf(call, new IOException())).isEqualTo(5);
        }
    }

    private int attemptsOf(Call call, Exception failure) {
        attempts = 0;
        var unused = catchThrowable(() -> call.make(failure));
        return attempts;
    }

    private String attempt(Exception failure) throws Exception {
        if (++attempts <= failures) {
            throw failure;
        }
        return "answer";
    }
}
