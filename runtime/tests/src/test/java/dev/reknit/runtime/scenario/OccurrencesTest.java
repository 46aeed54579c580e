package dev.reknit.runtime.scenario;

import static dev.reknit.runtime.Guard.policy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.CircuitBreaker;
import dev.reknit.CircuitBreakerOpenException;
import dev.reknit.Retry;
import dev.reknit.Timeout;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.Guard;
import dev.reknit.runtime.event.ExtensionEvent;
import dev.reknit.runtime.event.Fields;
import dev.reknit.runtime.event.Occurrence;
import dev.reknit.runtime.event.OccurrenceListener;
import dev.reknit.runtime.event.Severity;
import dev.reknit.runtime.metrics.Meter;
import dev.reknit.testkit.VirtualTime;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Events have a time, and the number of their call. */
class OccurrencesTest {
    private static final Instant BEGIN = Instant.parse("2000-01-01T00:00:00Z");

    private final VirtualTime time = VirtualTime.autoAdvancing();
    private final Environment environment = new Environment(time, time, new Random(1));
    private final List<Occurrence> told = new ArrayList<>();

    /** An event such as an extension defines. */
    public record CacheMissed(String cache) implements ExtensionEvent {
        @Override
        public String topic() {
            return "cache";
        }

        @Override
        public Severity severity() {
            return Severity.DEBUG;
        }

        @Override
        public String message() {
            return "not in the cache";
        }

        @Override
        public void fields(Fields to) {
            to.put("cache", cache);
        }
    }

    private void listen(boolean toAttempts) {
        environment.add(new OccurrenceListener() {
            @Override
            public void on(Occurrence occurrence) {
                told.add(occurrence);
            }

            @Override
            public boolean followsAttempts() {
                return toAttempts;
            }
        });
    }

    private Set<Long> calls() {
        return told.stream().map(Occurrence::call).collect(Collectors.toSet());
    }

    private List<String> kinds() {
        return told.stream().map(each -> each.event().kind().name()).toList();
    }

    private static Guard retried(String name) {
        return Guard.of(name, policy(Retry.class).with(Retry::jitter, 0L).with(Retry::delay, 100L));
    }

    @Test
    void eventsOfACall_haveItsNumberAndTheirTime() throws Exception {
        listen(false);
        Guard guard = retried("number");
        for (int call = 1; call <= 2; call++) {
            int[] attempts = {0};
            environment.call(() -> guard.call(() -> {
                environment.publish(new CacheMissed("prices"));
                if (attempts[0]++ < 2) {
                    throw new IOException("no route");
                }
                return "";
            }));
        }
        assertThat(kinds().subList(0, 6))
                .containsExactly(
                        "EXTENSION", "ATTEMPT_FAILED", "EXTENSION", "ATTEMPT_FAILED", "EXTENSION", "CALL_RECOVERED");
        assertThat(told.get(0).call()).as("nothing is known of a first attempt").isZero();
        assertThat(told.subList(1, 6))
                .extracting(Occurrence::call)
                .containsOnly(told.get(1).call());
        assertThat(told.subList(7, 12))
                .extracting(Occurrence::call)
                .containsOnly(told.get(7).call());
        assertThat(calls()).hasSize(3);
        assertThat(told.get(5).time()).isEqualTo(BEGIN.plus(Duration.ofMillis(200)));
    }

    @Test
    void rejection_belongsToTheCallThatGivesUp() throws Exception {
        listen(false);
        Guard guard = Guard.of(
                "rejected",
                policy(Retry.class).with(Retry::maxRetries, 1).with(Retry::jitter, 0L),
                policy(CircuitBreaker.class)
                        .with(CircuitBreaker::requestVolumeThreshold, 1)
                        .with(CircuitBreaker::delay, 3_600_000L));
        assertThatThrownBy(() -> environment.call(() -> guard.call(() -> {
                    throw new IOException("no route");
                })))
                .isInstanceOf(CircuitBreakerOpenException.class);
        told.clear();
        assertThatThrownBy(() -> environment.call(() -> guard.call(() -> "")))
                .isInstanceOf(CircuitBreakerOpenException.class);
        assertThat(kinds())
                .containsExactly("CIRCUIT_BREAKER_REJECTED", "ATTEMPT_FAILED", "CIRCUIT_BREAKER_REJECTED", "GAVE_UP");
        assertThat(calls()).hasSize(1).doesNotContain(0L);
    }

    @Test
    void attempts_areReportedOnlyWhileAListenerWantsThem() throws Exception {
        Guard guard = retried("followed");
        listen(false);
        environment.call(() -> guard.call(() -> "done"));
        assertThat(told).isEmpty();
        listen(true);
        environment.call(() -> guard.call(() -> "done"));
        environment.call(() -> guard.stage(() -> CompletableFuture.completedFuture("done")));
        assertThat(told.stream().distinct().map(each -> each.event().kind().name()))
                .containsExactly("ATTEMPT_BEGAN", "ATTEMPT_ENDED", "ATTEMPT_BEGAN", "ATTEMPT_ENDED");
        assertThat(calls()).hasSize(2).doesNotContain(0L);
    }

    @Test
    void eventsOfExtensions_areCounted() {
        environment.publish(new CacheMissed("prices"));
        environment.publish(new CacheMissed("prices"));
        Meter meter = environment.metrics().meters().stream()
                .filter(each -> each.type().name().equals("ft.events.total"))
                .findFirst()
                .orElseThrow();
        assertThat(meter.tags()).containsEntry("event", CacheMissed.class.getName());
        assertThat(meter.value()).isEqualTo(2);
    }

    /** A listener that opens a span when an attempt begins needs the end event to close it. */
    @Test
    void cancelledAttempt_hasAnEndEvent() throws Exception {
        listen(true);
        Guard guard = Guard.of("cancelled", policy(Retry.class), policy(Timeout.class));
        CompletableFuture<String> attempt = new CompletableFuture<>();
        boolean cancelled = environment.call(
                () -> guard.stage(() -> attempt).toCompletableFuture().cancel(true));
        assertThat(cancelled).isTrue();
        assertThat(kinds()).containsExactly("ATTEMPT_BEGAN", "ATTEMPT_ENDED");
        assertThat(calls()).hasSize(1);
        assertThat(environment.metrics().meters().stream()
                        .filter(each -> each.type().name().equals("ft.timeout.calls.total")))
                .extracting(Meter::value)
                .containsExactlyInAnyOrder(1L, 0L);
    }

    /** For example, a guarded call sends an alert while the receiver is down. */
    @Test
    void listenerThatMakesAGuardedCall_isNotNotifiedOfIt() throws Exception {
        Guard send = Guard.of(
                "send", policy(Retry.class).with(Retry::jitter, 0L).with(Retry::delay, 100L), policy(Timeout.class));
        List<String> alarms = new ArrayList<>();
        environment.add(event -> {
            alarms.add(event.kind().name());
            assertThatThrownBy(() -> send.call(() -> {
                        throw new IOException("mail is down");
                    }))
                    .isInstanceOf(IOException.class);
            assertThat(send.stage(CompletableFuture::new)).isNotNull();
        });
        listen(false);
        assertThatThrownBy(() -> environment.call(() -> retried("down").call(() -> {
                    throw new IOException("no route");
                })))
                .isInstanceOf(IOException.class);
        time.advance(Duration.ofMinutes(1));
        assertThat(alarms).containsExactly("ATTEMPT_FAILED", "ATTEMPT_FAILED", "ATTEMPT_FAILED", "GAVE_UP");
        assertThat(kinds()).as("others are").contains("TIMED_OUT").hasSizeGreaterThan(20);
    }
}
