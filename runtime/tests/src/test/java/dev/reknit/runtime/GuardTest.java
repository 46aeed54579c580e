package dev.reknit.runtime;

import static dev.reknit.runtime.Guard.policy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import dev.reknit.Backoff;
import dev.reknit.Checkpointed;
import dev.reknit.CircuitBreaker;
import dev.reknit.Fallback;
import dev.reknit.Hedge;
import dev.reknit.Redundant;
import dev.reknit.Retry;
import dev.reknit.Timeout;
import dev.reknit.runtime.event.ConfigurationEvent;
import dev.reknit.runtime.event.Event;
import dev.reknit.runtime.event.RuntimeCode;
import dev.reknit.runtime.event.Site;
import dev.reknit.runtime.metrics.Catalogue;
import dev.reknit.runtime.metrics.Meter;
import dev.reknit.testkit.RecordedEvents;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.VirtualTime;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

/** Behaviour specific to guards. The suites of the policies check that guards and methods behave alike. */
@ReknitTest
class GuardTest {
    private int attempts;

    private String failTimes(int times) throws IOException {
        if (attempts++ < times) {
            throw new IOException("attempt " + attempts);
        }
        return "done";
    }

    private static PolicySettings<Retry> retry() {
        return policy(Retry.class).with(Retry::jitter, 0);
    }

    @Test
    void givenAttributes_configureThePolicy(VirtualTime time) throws IOException {
        Guard guard = Guard.of(
                "prices",
                retry().with(Retry::maxRetries, 3)
                        .with(Retry::delay, 100)
                        .with(Retry::backoff, Backoff.EXPONENTIAL)
                        .with(Retry::factor, 3)
                        .with(Retry::retryOn, IOException.class, IllegalStateException.class));
        assertThat(guard.call(() -> failTimes(3))).isEqualTo("done");
        assertThat(time.now()).isEqualTo(Duration.ofMillis(100 + 300 + 900));
    }

    @Test
    void configurationKey_addressesAGuardAsAMethodOfItsClass(Environment environment, RecordedEvents events) {
        Guard guard = Guard.of("configured", retry());
        String key = GuardTest.class.getName() + "/configured/";
        assertThat(attemptsOf(guard)).isEqualTo(4);
        environment.configuration().set(key + "Retry/maxRetries", "1");
        assertThat(attemptsOf(guard)).isEqualTo(2);
        environment.configuration().set(key + "enabled", "false");
        assertThat(attemptsOf(guard)).isEqualTo(1);
        assertThat(events.of(ConfigurationEvent.Unmatched.class)).isEmpty();

        environment.configuration().set(key + "Timeout/value", "1");
        assertThat(events.only(ConfigurationEvent.Unmatched.class).reason())
                .endsWith("the guard " + GuardTest.class.getName() + ".configured has no Timeout; it has: Retry");
    }

    private int attemptsOf(Guard guard) {
        attempts = 0;
        assertThatThrownBy(() -> guard.call(() -> failTimes(9))).isInstanceOf(IOException.class);
        return attempts;
    }

    @Test
    void policyThatNeverActs_isReported(RecordedEvents events) {
        Guard guard = Guard.of("prices", policy(Timeout.class).with(Timeout::value, 80), policy(Hedge.class));
        guard.run(() -> {});
        assertThat(events.only(Event.PolicyWithoutEffect.class))
                .isEqualTo(new Event.PolicyWithoutEffect(
                        new Site(GuardTest.class, "prices"),
                        "Hedge",
                        "delay is 100ms, and @Timeout ends attempts after 80ms, so no hedged attempt ever starts;"
                                + " lower delay, or raise Timeout.value"));
    }

    @Test
    void exceptionListsThatExcludeEveryFailure_areReported(RecordedEvents events) {
        Class<?>[] none = {};
        Class<?>[] all = {Throwable.class};
        PolicySettings<Fallback> fallback = policy(Fallback.class).answer(Fallback::fallbackMethod, failure -> "other");
        PolicySettings<Redundant> redundant = policy(Redundant.class).instead(Redundant::alternates, () -> "other");
        Guard.of(
                        "empty",
                        retry().with(Retry::retryOn, none),
                        policy(CircuitBreaker.class).with(CircuitBreaker::failOn, none),
                        fallback.with(Fallback::applyOn, none),
                        redundant.with(Redundant::failOn, none))
                .run(() -> {});
        Guard.of(
                        "covered",
                        retry().with(Retry::abortOn, all),
                        policy(CircuitBreaker.class).with(CircuitBreaker::skipOn, all),
                        fallback.with(Fallback::skipOn, all),
                        redundant.with(Redundant::skipOn, all))
                .run(() -> {});
        Guard.of("byResults", retry().with(Retry::retryOn, none).test(Retry::on, result -> false))
                .run(() -> {});
        assertThat(events.of(Event.PolicyWithoutEffect.class))
                .extracting(each -> each.policy() + "."
                        + each.reason().substring(0, each.reason().indexOf(',')))
                .containsExactlyInAnyOrder(
                        "Retry.retryOn is empty",
                        "CircuitBreaker.failOn is empty",
                        "Fallback.applyOn is empty",
                        "Redundant.failOn is empty",
                        "Retry.abortOn covers everything in retryOn and takes precedence",
                        "CircuitBreaker.skipOn covers everything in failOn and takes precedence",
                        "Fallback.skipOn covers everything in applyOn and takes precedence",
                        "Redundant.skipOn covers everything in failOn and takes precedence");
    }

    @Test
    void callThatReturnsAFuture_isReportedOnceAsUnguarded(RecordedEvents events) {
        Guard guard = Guard.of("prices", retry());
        for (int i = 0; i < 3; i++) {
            assertThat(guard.<String, RuntimeException>call(() -> "done")).isEqualTo("done");
            CompletableFuture<String> later = guard.call(() -> CompletableFuture.failedFuture(new IOException()));
            assertThat(later).isCompletedExceptionally();
        }
        assertThat(events.only(Event.PolicyWithoutEffect.class))
                .isEqualTo(new Event.PolicyWithoutEffect(
                        new Site(GuardTest.class, "prices"),
                        "Retry",
                        RuntimeCode.DEFERRED_RESULT_UNGUARDED
                                .with("java.util.concurrent.CompletableFuture", "use Guard.stage")
                                .text()));
    }

    @Test
    void callThatReturnsAnotherKindOfFuture_isReportedWithTheRemedy(RecordedEvents events) {
        Guard guard = Guard.of("prices", retry());
        FutureTask<String> task = guard.call(() -> new FutureTask<>(() -> "done"));
        assertThat(task).isNotDone();
        assertThat(events.valuesOf(RuntimeCode.DEFERRED_RESULT_UNGUARDED))
                .containsEntry("fix", "make it a CompletionStage, and use Guard.stage");
    }

    @Test
    void callThatReturnsData_isNotReported(RecordedEvents events) {
        Guard guard = Guard.of("prices", retry());
        assertThat(guard.<List<String>, RuntimeException>call(() -> List.of("done")))
                .containsExactly("done");
        assertThat(guard.<Object, RuntimeException>call(() -> null)).isNull();
        assertThat(events.of(Event.PolicyWithoutEffect.class)).isEmpty();
    }

    @Test
    void oneGuardPerCustomer_isReportedAsTooMany(RecordedEvents events) {
        for (int round = 0; round < 2; round++) {
            for (int i = 0; i < 1_100; i++) {
                assertThat(Guard.of(Many.class, "customer" + i, retry())).isNotNull();
            }
        }
        assertThat(events.only(Event.ManyGuards.class).guards()).isEqualTo(1_000);
    }

    private static final class Many {}

    @Test
    void guardsOfOneClass_haveSeparateMeters(Environment environment) throws IOException {
        Guard.of("fetch", retry()).call(() -> failTimes(1));
        attempts = 0;
        Guard.of("store", retry()).call(() -> failTimes(3));
        assertThat(environment.metrics().meters())
                .filteredOn(each -> each.type() == Catalogue.RETRIES)
                .extracting(each -> each.tags().get("method"), Meter::value)
                .containsExactlyInAnyOrder(
                        tuple(GuardTest.class.getName() + ".fetch", 1L),
                        tuple(GuardTest.class.getName() + ".store", 3L));
    }

    @Test
    void checkedException_isDeclaredAndRethrownUnchanged() {
        Guard guard = Guard.of("prices", retry().with(Retry::abortOn, FileNotFoundException.class));
        FileNotFoundException missing = new FileNotFoundException();
        try {
            guard.run(() -> {
                throw missing;
            });
        } catch (FileNotFoundException thrown) {
            assertThat(thrown).isSameAs(missing);
            return;
        }
        throw new AssertionError("nothing was thrown");
    }

    @Test
    void lambdas_replaceMethodNames() {
        Guard guard = Guard.of(
                "prices",
                retry().with(Retry::maxRetries, 1).test(Retry::on, (String price) -> price.isEmpty()),
                policy(Fallback.class).answer(Fallback::fallbackMethod, failure -> failure.getMessage() + "!"),
                policy(Redundant.class)
                        .instead(Redundant::alternates, () -> "")
                        .test(Redundant::accept, (String price) -> !price.equals("bad")));
        assertThat(guard.<String, RuntimeException>call(() -> {
                    attempts++;
                    return "bad";
                }))
                .isEmpty();
        assertThat(attempts).isEqualTo(2);
        assertThat(guard.<String, RuntimeException>call(() -> {
                    throw new IllegalStateException();
                }))
                .isEmpty();
    }

    @Test
    void fallback_getsTheLastFailure() {
        Guard guard = Guard.of(
                "prices",
                retry().with(Retry::maxRetries, 1),
                policy(Fallback.class).answer(Fallback::fallbackMethod, Throwable::getMessage));
        assertThat(guard.<String, RuntimeException>call(() -> {
                    throw new IllegalStateException("attempt " + ++attempts);
                }))
                .isEqualTo("attempt 2");
    }

    @Test
    void stage_isGuardedUntilItCompletes(VirtualTime time) throws Exception {
        Guard guard = Guard.of("prices", retry().with(Retry::delay, 50));
        CompletionStage<String> stage = guard.stage(() -> attempts++ == 0
                ? CompletableFuture.failedFuture(new IOException())
                : CompletableFuture.completedFuture("done"));
        assertThat(time.await(stage)).isEqualTo("done");
        assertThat(time.now()).isEqualTo(Duration.ofMillis(50));
    }

    @Test
    void completedStage_isReturnedUnchanged() {
        CompletableFuture<String> done = CompletableFuture.completedFuture("done");
        assertThat(Guard.of("prices", retry()).stage(() -> done)).isSameAs(done);
    }

    @Test
    void decoratedTask_isGuardedEachTime() throws Exception {
        Callable<String> task = Guard.of("prices", retry()).around(() -> failTimes(2));
        assertThat(task.call()).isEqualTo("done");
        attempts = 0;
        assertThat(task.call()).isEqualTo("done");
    }

    @Test
    void events_nameTheClassAndTheGuard(RecordedEvents events) throws IOException {
        Guard.of("prices", retry()).call(() -> failTimes(1));
        Guard.of(String.class, "others", retry()).call(() -> failTimes(3));
        assertThat(events.all())
                .extracting(each -> ((Event.AtSite) each).site())
                .contains(new Site(GuardTest.class, "prices"), new Site(String.class, "others"));
    }

    @Test
    void explicitOrder_isPreserved() {
        List<String> said = new ArrayList<>();
        Guard guard = Guard.inOrder(
                "prices",
                retry().with(Retry::maxRetries, 2),
                policy(Fallback.class).answer(Fallback::fallbackMethod, failure -> {
                    said.add("fallback");
                    throw new IllegalStateException("again");
                }));
        assertThatThrownBy(() -> guard.call(() -> failTimes(9))).hasMessage("again");
        assertThat(said).hasSize(3);
    }

    @Test
    void guardWithoutPolicies_runsTheBody() throws IOException {
        assertThat(Guard.of("prices").call(() -> failTimes(0))).isEqualTo("done");
    }

    @Test
    void existingAnnotation_canDefineAPolicy() throws IOException {
        @Retry(maxRetries = 1, jitter = 0)
        final class Annotated {}

        Guard guard = Guard.of("prices", policy(Annotated.class.getAnnotation(Retry.class)));
        assertThat(guard.call(() -> failTimes(1))).isEqualTo("done");
        assertThatThrownBy(() -> guard.call(() -> failTimes(9))).hasMessage("attempt 4");
    }

    @Test
    void namedState_belongsToTheClass(RecordedEvents events) {
        GuardedLambda one = new GuardedLambda(new Site(GuardTest.class, "prices"), false, List.of(), false);
        GuardedLambda same = new GuardedLambda(new Site(GuardTest.class, "prices"), true, List.of(), false);
        GuardedLambda other = new GuardedLambda(new Site(GuardTest.class, "others"), false, List.of(), false);
        assertThat(state(one)).isSameAs(state(same)).isNotSameAs(state(other));
        assertThat(Environment.current().states().all(Object.class))
                .extracting(States.Entry::toString)
                .containsExactlyInAnyOrder("GuardTest.prices", "GuardTest.others");
    }

    private static Object state(GuardedLambda lambda) {
        return new PlanContext(lambda, lambda.bean(null), Environment.current()).state(Object.class, Object::new);
    }

    @Test
    void invalidValue_isRejectedWithItsName() {
        refuses(
                "Guard GuardTest.prices: Retry.maxRetries = -2; allowed: -1 (no limit), 0 or more",
                retry().with(Retry::maxRetries, -2));
        refuses("Guard GuardTest.prices: Retry is given twice; allowed: each policy once", retry(), retry());
        refuses(
                "Guard GuardTest.prices: Retry.on = \"isStale\" on GuardTest.prices: a guard cannot refer"
                        + " to methods by name; allowed: a lambda, .test(Retry::on, result -> ...)",
                retry().with(Retry::on, "isStale"));
        refuses(
                "Guard GuardTest.prices: Fallback on GuardTest.prices: exactly one of value and fallbackMethod must be given",
                policy(Fallback.class));
        assertThatThrownBy(() -> Guard.of("prices", policy(Checkpointed.class)))
                .hasMessageStartingWith(
                        "Guard GuardTest.prices: @Checkpointed is not a call policy; allowed: LeaderOnly,"
                                + " Fallback, Retry");
    }

    @Test
    void lambdaThatNamesNoAttribute_isRejected() {
        assertThatThrownBy(() -> policy(Retry.class).with((Retry any) -> 5, 5))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("Retry: the reference names no attribute; allowed: one such as Retry::maxRetries");
    }

    private static void refuses(String message, PolicySettings<?>... policies) {
        assertThatThrownBy(() -> Guard.of("prices", policies))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage(message);
    }
}
