package dev.reknit.runtime.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Fallback;
import dev.reknit.Hedge;
import dev.reknit.Retry;
import dev.reknit.Timeout;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.event.ConfigurationEvent;
import dev.reknit.runtime.event.Event;
import dev.reknit.runtime.scenario.EveryMethod;
import dev.reknit.runtime.scenario.Guarded;
import dev.reknit.runtime.scenario.Mode;
import dev.reknit.runtime.scenario.Play;
import dev.reknit.runtime.scenario.Script;
import dev.reknit.testkit.RecordedEvents;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.VirtualTime;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** How calls behave when the configuration changes. */
@ReknitTest
@Tag("integration")
class LiveChangeTest {
    @Retry(maxRetries = 2, jitter = 0)
    @Fallback(fallbackMethod = "last")
    interface Both {}

    @Retry(maxRetries = 2, jitter = 0)
    interface Retried {}

    @Retry(maxRetries = 2, jitter = 0)
    @Fallback(lastKnownGood = true)
    interface Remembering {}

    @Hedge(delay = 5000)
    @Timeout(6000)
    interface Hedged {}

    private static final IOException FAILURE = new IOException("down");

    @EveryMethod
    void changedValue_appliesToTheNextCall(Mode mode, Environment environment, VirtualTime time) throws Throwable {
        assertThat(attempts(mode, Both.class, time)).isEqualTo(3);
        environment.configuration().set("Retry/maxRetries", "4");
        assertThat(attempts(mode, Both.class, time)).isEqualTo(5);
        environment.configuration().remove("Retry/maxRetries");
        assertThat(attempts(mode, Both.class, time)).isEqualTo(3);
    }

    @Test
    void change_isInEffectWhenItsEventIsDelivered(Environment environment, VirtualTime time) throws Throwable {
        assertThat(attempts(Mode.BLOCKING, Both.class, time)).isEqualTo(3);
        List<Integer> then = new ArrayList<>();
        environment.add(event -> {
            if (event instanceof ConfigurationEvent.Changed) {
                assertThatCode(() -> then.add(attempts(Mode.BLOCKING, Both.class, time)))
                        .doesNotThrowAnyException();
            }
        });
        environment.configuration().set("Retry/maxRetries", "4");
        assertThat(then).containsExactly(5);
    }

    @EveryMethod
    void policySwitchedOff_hasNoEffect(Mode mode, Environment environment, VirtualTime time) throws Throwable {
        environment.configuration().set("Retry/enabled", "false");
        assertThat(attempts(mode, Both.class, time)).isEqualTo(1);
        environment.configuration().set(Map.of("Retry/enabled", "true", "Fallback/enabled", "false"));
        Script script = Script.throwing(FAILURE);
        assertThatThrownBy(() -> Play.call(mode, Play.guarded(Both.class), script, time))
                .isSameAs(FAILURE);
        assertThat(script.attempts()).isEqualTo(3);
    }

    @EveryMethod
    void everythingSwitchedOff_runsTheBodyAlone(Mode mode, Environment environment, VirtualTime time) {
        environment.configuration().set("reknit/enabled", "false");
        Script script = Script.throwing(FAILURE);
        assertThatThrownBy(() -> Play.call(mode, Play.guarded(Both.class), script, time))
                .isSameAs(FAILURE);
        assertThat(script.attempts()).isEqualTo(1);
    }

    @EveryMethod
    void methodSwitchedOff_othersAreUnaffected(Mode mode, Environment environment, VirtualTime time) throws Throwable {
        String method = Play.guarded(Both.class).getClass().getName() + "/" + mode.method();
        environment.configuration().set(method + "/Retry/enabled", "false");
        assertThat(attempts(mode, Both.class, time)).isEqualTo(1);
        environment.configuration().set(method + "/Retry/enabled", "true");
        environment.configuration().set(method + "x/Retry/enabled", "false");
        assertThat(attempts(mode, Both.class, time)).isEqualTo(3);
    }

    @EveryMethod
    void order_putsTheFallbackInsideTheRetry(Mode mode, Environment environment, VirtualTime time) throws Throwable {
        environment.configuration().set("reknit/order", "Retry, Fallback");
        assertThat(attempts(mode, Both.class, time)).isEqualTo(1);
    }

    @Test
    void valuesThatDisableAPolicy_areReportedOnce(Environment environment, VirtualTime time, RecordedEvents events)
            throws Throwable {
        Play.call(Mode.BLOCKING, Play.guarded(Hedged.class), Script.giving("done"), time);
        assertThat(events.of(Event.PolicyWithoutEffect.class)).isEmpty();
        environment.configuration().set("Timeout/value", "4s");
        Play.call(Mode.BLOCKING, Play.guarded(Hedged.class), Script.giving("done"), time);
        Play.call(Mode.BLOCKING, Play.guarded(Hedged.class), Script.giving("done"), time);
        Event.PolicyWithoutEffect told = events.only(Event.PolicyWithoutEffect.class);
        assertThat(told.policy()).isEqualTo("Hedge");
        assertThat(told.reason())
                .isEqualTo("delay is 5s, and @Timeout ends attempts after 4s, so no hedged attempt ever starts; lower"
                        + " delay, or raise Timeout.value; set: Timeout/value = \"4s\" (set by the program)");
    }

    @EveryMethod
    void runningCall_keepsItsOriginalPlan(Mode mode, Environment environment, VirtualTime time) throws Throwable {
        // Change it in the second attempt, because a call that has not needed a plan yet would use the new one.
        Script script = Script.of(
                () -> {
                    throw FAILURE;
                },
                () -> {
                    environment.configuration().set("Retry/maxRetries", "0");
                    throw FAILURE;
                },
                () -> {
                    throw FAILURE;
                });
        Play.call(mode, Play.guarded(Both.class), script, time);
        assertThat(script.attempts()).isEqualTo(3);
        assertThat(attempts(mode, Both.class, time)).isEqualTo(1);
    }

    @EveryMethod
    void valueOutOfRange_leavesThePlanUnchanged(
            Mode mode, Environment environment, VirtualTime time, RecordedEvents events) throws Throwable {
        environment.configuration().set("Retry/maxRetries", "4");
        assertThat(attempts(mode, Both.class, time)).isEqualTo(5);
        environment.configuration().set("Retry/maxRetries", "-7");
        assertThat(attempts(mode, Both.class, time)).isEqualTo(5);
        assertThat(events.only(Event.PlanRejected.class).failure())
                .hasMessage(
                        "Retry.maxRetries = -7; allowed: -1 (no limit), 0 or more; set: Retry/maxRetries = \"-7\" (set"
                                + " by the program)");
        environment.configuration().set("Retry/maxRetries", "1");
        assertThat(attempts(mode, Both.class, time)).isEqualTo(2);
    }

    @EveryMethod
    void valueOutOfRangeFromTheStart_leavesTheAnnotationsAsWritten(
            Mode mode, Environment environment, VirtualTime time, RecordedEvents events) throws Throwable {
        environment.configuration().set(Map.of("Retry/maxRetries", "-7", "Fallback/enabled", "true"));
        assertThat(attempts(mode, Both.class, time)).isEqualTo(3);
        assertThat(attempts(mode, Both.class, time)).isEqualTo(3);
        assertThat(events.of(Event.PlanRejected.class)).hasSize(1);
    }

    @EveryMethod
    void severalValuesAreWrong_allAreNamed(Mode mode, Environment environment, VirtualTime time, RecordedEvents events)
            throws Throwable {
        environment
                .configuration()
                .set(Map.of("Retry/retryOn", "a.Gone", "Retry/abortOn", "a.Lost", "Fallback/applyOn", "a.Away"));
        assertThat(attempts(mode, Both.class, time)).isEqualTo(3);
        assertThat(events.only(Event.PlanRejected.class).failure())
                .hasMessageContainingAll("no class a.Gone", "no class a.Lost", "no class a.Away");
    }

    @EveryMethod
    void configuredPredicate_isCalledAlthoughTheWeaverSawNone(Mode mode, Environment environment, VirtualTime time)
            throws Throwable {
        environment.configuration().set("Retry/on", "isStale");
        Script script = Script.giving("stale", "stale", "done");
        assertThat(Play.call(mode, Play.guarded(Retried.class), script, time)).isEqualTo("done");
        assertThat(script.attempts()).isEqualTo(3);
    }

    @EveryMethod
    void policyState_survivesTheChange(Mode mode, Environment environment, VirtualTime time) throws Throwable {
        Guarded guarded = Play.guarded(Remembering.class);
        // Use one script, because the last good result is cached by arguments.
        Script script = Script.giving("good", FAILURE);
        assertThat(Play.call(mode, guarded, script, time)).isEqualTo("good");
        environment.configuration().set("Retry/maxRetries", "0");
        assertThat(Play.call(mode, guarded, script, time)).isEqualTo("good");
        assertThat(script.attempts()).isEqualTo(2);
    }

    @Test
    void callsDuringAChange_useEitherTheOldPlanOrTheNewOne(Environment environment, VirtualTime time) throws Exception {
        Guarded guarded = Play.guarded(Both.class);
        Map<String, String> few = Map.of("Retry/maxRetries", "1", "Fallback/enabled", "false");
        Map<String, String> many = Map.of("Retry/maxRetries", "5", "Fallback/enabled", "true");
        environment.configuration().set(few);
        ExecutorService callers = Executors.newFixedThreadPool(2);
        try {
            List<Future<Void>> calls = new ArrayList<>();
            for (int i = 0; i < 2; i++) {
                Callable<Void> caller = () -> {
                    for (int call = 0; call < 3_000; call++) {
                        assertWhole(guarded, time);
                    }
                    return null;
                };
                calls.add(callers.submit(() -> environment.call(caller)));
            }
            boolean going = true;
            for (int change = 0; going; change++) {
                environment.configuration().set(change % 2 == 0 ? many : few);
                going = !calls.stream().allMatch(Future::isDone);
            }
            for (Future<Void> each : calls) {
                each.get();
            }
        } finally {
            callers.shutdownNow();
        }
    }

    /** Checks that a call has used one plan: 2 attempts without a fallback, or 6 with one. */
    private static void assertWhole(Guarded guarded, VirtualTime time) {
        Script script = Script.throwing(FAILURE);
        Object value = null;
        try {
            value = Play.call(Mode.BLOCKING, guarded, script, time);
        } catch (Throwable failure) {
            assertThat(failure).isSameAs(FAILURE);
        }
        assertThat(script.attempts()).isEqualTo(value == null ? 2 : 6);
    }

    @Test
    void otherEnvironment_isUnaffected(Environment environment, VirtualTime time) throws Throwable {
        environment.configuration().set("Retry/maxRetries", "0");
        Environment other = new Environment(time, time, null);
        assertThat(other.<Integer>call(() -> unchecked(() -> attempts(Mode.BLOCKING, Both.class, time))))
                .isEqualTo(3);
    }

    private static int attempts(Mode mode, Class<?> bearer, VirtualTime time) throws Throwable {
        Script script = Script.throwing(FAILURE);
        assertThat(Play.call(mode, Play.guarded(bearer), script, time)).isEqualTo("last");
        return script.attempts();
    }

    private interface Counting {
        int count() throws Throwable;
    }

    private static int unchecked(Counting counting) {
        try {
            return counting.count();
        } catch (Throwable impossible) {
            throw new AssertionError(impossible);
        }
    }
}
