package dev.reknit.runtime.view;

import static dev.reknit.runtime.Guard.policy;
import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Bulkhead;
import dev.reknit.CircuitBreaker;
import dev.reknit.RateLimit;
import dev.reknit.Retry;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.Guard;
import dev.reknit.runtime.scenario.Guarded;
import dev.reknit.runtime.scenario.Play;
import dev.reknit.runtime.scenario.Script;
import dev.reknit.testkit.VirtualTime;
import java.io.IOException;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** The read-only view of an application's policies. */
class ProgramViewTest {
    private final VirtualTime time = VirtualTime.autoAdvancing();
    private final Environment environment = new Environment(time, time, new Random(1));

    @Retry(maxRetries = 1, jitter = 0)
    interface Retried {}

    @Test
    void policyValue_showsWhereItWasSet() throws Exception {
        Guarded guarded = Play.guarded(Retried.class);
        environment.configuration().set("Retry/delay", "5ms");
        environment.call(() -> call(guarded));
        GuardedView method = environment.view().methods().get(0);
        assertThat(method.type()).isEqualTo(guarded.getClass().getName());
        assertThat(method.method()).isEqualTo("call(Script)");
        assertThat(method.policies()).extracting(PolicyView::name).containsExactly("Retry");
        assertThat(method.policies().get(0).values())
                .contains(
                        new PolicyView.Value("maxRetries", "1", "code"),
                        new PolicyView.Value("backoff", "FIXED", "default"))
                .anySatisfy(each -> {
                    assertThat(each.attribute()).isEqualTo("delay");
                    assertThat(each.value()).isEqualTo("5ms");
                    assertThat(each.from()).isNotEqualTo("code").isNotEqualTo("default");
                });
    }

    @Retry(maxRetries = 2, delay = 2, delayUnit = ChronoUnit.SECONDS, jitter = 0)
    @Bulkhead
    interface Written {}

    @Test
    void origin_isThatOfTheEffectiveValue() throws Exception {
        Guarded guarded = Play.guarded(Written.class);
        environment
                .configuration()
                .set(Map.of(
                        "reknit/defaults/Retry/maxRetries", "9", "Retry/delay", "250ms", "Bulkhead/enabled", "false"));
        environment.call(() -> call(guarded));
        GuardedView method = environment.view().methods().get(0);
        String set = method.disabled().get(0).values().get(0).from();
        assertThat(method.disabled())
                .containsExactly(new PolicyView("Bulkhead", List.of(new PolicyView.Value("enabled", "false", set))));
        assertThat(method.policies().get(0).values())
                .contains(new PolicyView.Value("maxRetries", "2", "code"), new PolicyView.Value("delay", "250ms", set))
                .noneMatch(each -> each.attribute().equals("delayUnit"))
                .anyMatch(each ->
                        each.attribute().equals("maxDelay") && each.from().equals("default"));
    }

    @Test
    void rejectedSettings_areListedUntilAnotherKeyMakesThemValid() throws Exception {
        Guarded guarded = Play.guarded(Retried.class);
        environment.call(() -> call(guarded));
        environment.configuration().set(Map.of("Retry/delay", "2s", "Retry/maxDuration", "1s"));
        assertThat(environment.configuration().rejections().values())
                .singleElement()
                .asString()
                .contains("maxDuration");
        environment.configuration().set("Retry/maxDuration", "5s");
        assertThat(environment.configuration().rejections()).isEmpty();
    }

    private static Object call(Guarded guarded) throws Exception {
        try {
            return guarded.call(Script.failingTimes(1)) + "";
        } catch (Throwable failure) {
            throw new AssertionError(failure);
        }
    }

    @Test
    void guardsOfOneClass_areDistinguished() throws Exception {
        environment.metrics().countSuccesses(true);
        Guard fetch =
                Guard.of("fetch", policy(Retry.class), policy(Bulkhead.class).with(Bulkhead::value, 3));
        Guard store = Guard.of("store", policy(Retry.class), policy(RateLimit.class));
        environment.call(() -> fetch.call(() -> "") + fetch.call(() -> ""));
        environment.call(() -> store.call(() -> ""));
        ProgramView program = environment.view();
        assertThat(program.methods()).extracting(GuardedView::method).containsExactly("fetch", "store");
        assertThat(program.methods().get(0).numbers())
                .containsEntry(
                        "ft.invocations.total{method=\"" + ProgramViewTest.class.getName()
                                + ".fetch\",result=\"valueReturned\",fallback=\"notDefined\"}",
                        2L);
        assertThat(program.bulkheads()).containsExactly(new BulkheadView("ProgramViewTest.fetch", 3, 0, 0, 2, 0));
        assertThat(program.rateLimits()).extracting(RateLimitView::name).containsExactly("ProgramViewTest.store");
    }

    @Test
    void breaker_showsItsWindowAndThresholds() throws Exception {
        Guard guard = Guard.of(
                "broken",
                policy(CircuitBreaker.class)
                        .with(CircuitBreaker::requestVolumeThreshold, 4)
                        .with(CircuitBreaker::failureRatio, 0.5));
        environment.call(() -> guard.call(() -> ""));
        fail(guard);
        BreakerView closed = environment.view().breakers().get(0);
        assertThat(closed)
                .returns("CLOSED", BreakerView::state)
                .returns(1, BreakerView::failedCalls)
                .returns(4, BreakerView::requestVolumeThreshold)
                .returns(0.5, BreakerView::failureRatio)
                .returns(1L, BreakerView::failures);
        fail(guard);
        fail(guard);
        BreakerView open = environment.view().breakers().get(0);
        assertThat(open).returns("OPEN", BreakerView::state).returns(5_000L, BreakerView::halfOpenInMillis);
        assertThat(environment.view().toJson())
                .contains("\"breakers\":[{\"name\":\"ProgramViewTest.broken\",\"state\":\"OPEN\"");
    }

    private void fail(Guard guard) throws Exception {
        try {
            environment.call(() -> guard.call(() -> {
                throw new IOException("no route");
            }));
        } catch (IOException expected) {
            assertThat(expected).hasMessage("no route");
        }
    }
}
