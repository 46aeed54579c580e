package dev.reknit.runtime.circuitbreaker;

import static dev.reknit.runtime.Guard.policy;
import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.CircuitBreaker;
import dev.reknit.CircuitBreakerOpenException;
import dev.reknit.Idempotent;
import dev.reknit.Retry;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.Guard;
import dev.reknit.runtime.PolicySettings;
import dev.reknit.testkit.VirtualTime;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A breaker opens when its dependency is down, and only then, however its callers are arranged. Each seed generates a
 * tree of callers that share one breaker. The checks see only requests and outcomes.
 */
@Tag("integration")
class GeneratedCallersTest {
    private static final long FIRST_SEED = Long.getLong("reknit.seed", 1);
    private static final int SEEDS = Boolean.getBoolean("reknit.slow") ? 500 : 120;
    private static final int DELAY_SECONDS = 20;

    enum Property {
        DEAD_DEPENDENCY_GETS_FEW_REQUESTS,
        RARE_FAILURES_CAUSE_NO_REJECTION,
        CALLS_SUCCEED_AFTER_RECOVERY,
        NON_IDEMPOTENT_EFFECT_HAPPENS_AT_MOST_ONCE,
        HUNG_DEPENDENCY_DELAYS_FEW_CALLERS_WITH_A_TIME_LIMIT
    }

    /** How one level of the tree calls the level below it; see {@code around}. */
    private enum Shape {
        NESTED,
        RECURSIVE,
        TRANSLATING,
        RETRYING,
        WITH_HELPERS,
        ABSORBING,
        FALLING_BACK,
        LOOPING,
        PARALLEL,
        CANCELLING
    }

    /** A blocking caller returns a completed future. */
    private interface Caller extends Supplier<CompletableFuture<String>> {}

    @ParameterizedTest
    @EnumSource
    void anyArrangementOfCallers_satisfiesEachProperty(Property property) {
        for (long seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
            Application application = new Application(seed, property);
            try (Environment.Binding ignored = application.environment.bind()) {
                application.check(property);
            } catch (AssertionError failure) {
                throw new AssertionError(
                        "-Dreknit.seed=" + seed + " " + application.shapes + failure.getMessage(), failure);
            }
        }
    }

    private static final class Application {
        final VirtualTime time = VirtualTime.autoAdvancing();
        final Environment environment = new Environment(time, time, new Random(0));
        final List<Shape> shapes = new ArrayList<>();
        final Random random;
        final boolean asynchronous;
        final int volume;
        final PolicySettings<CircuitBreaker> breaker;

        /** The most requests that run at once. */
        int width = 1;

        /** The most requests of one call without failures. */
        int size = 1;

        /** Whether a caller can succeed although its requests fail. */
        boolean absorbs;

        /** Blocks a request until its caller's time limit; null while the dependency answers. */
        @Nullable
        Runnable hang;

        int effects;
        int guards;
        int requests;
        int rejections;
        IntPredicate fails = any -> false;

        Application(long seed, Property property) {
            random = new Random(seed * 0x9E3779B97F4A7C15L);
            // Only a blocking call is interrupted at its caller's time limit. A cancelled stage does not count.
            asynchronous =
                    random.nextBoolean() && property != Property.HUNG_DEPENDENCY_DELAYS_FEW_CALLERS_WITH_A_TIME_LIMIT;
            volume = 4 + random.nextInt(9);
            breaker = policy(CircuitBreaker.class)
                    .with(CircuitBreaker::name, "shared")
                    .with(CircuitBreaker::requestVolumeThreshold, volume)
                    .with(CircuitBreaker::failureRatio, 0.5 + 0.25 * random.nextInt(3))
                    .with(CircuitBreaker::successThreshold, 1 + random.nextInt(2))
                    .with(CircuitBreaker::slowCall, random.nextInt(4) == 0 ? 600_000L : 0L)
                    .with(CircuitBreaker::delay, DELAY_SECONDS * 1_000L);
        }

        void check(Property property) {
            Caller caller = guarded(guard(), this::request);
            for (int level = random.nextInt(3); level >= 0; level--) {
                caller = around(caller);
            }
            callEverySecond(caller, random.nextBoolean() ? volume : 0);
            requests = 0;
            switch (property) {
                case DEAD_DEPENDENCY_GETS_FEW_REQUESTS -> {
                    fails = any -> true;
                    callEverySecond(caller, 3 * DELAY_SECONDS);
                    // Each delay allows a window of trials and a window of calls.
                    assertThat(requests).isLessThanOrEqualTo(3 * 2 * (volume + 1) * width);
                    assertThat(rejections).isPositive();
                }
                case RARE_FAILURES_CAUSE_NO_REJECTION -> {
                    int period = (absorbs && shapes.size() == 1 ? 1 : size) * (volume + 2) + 1;
                    fails = number -> number % period == 0;
                    callEverySecond(caller, 3 * volume);
                    assertThat(rejections).isZero();
                }
                case CALLS_SUCCEED_AFTER_RECOVERY -> {
                    fails = any -> true;
                    callEverySecond(caller, 2 * volume + random.nextInt(DELAY_SECONDS));
                    fails = any -> false;
                    callEverySecond(caller, 2 * DELAY_SECONDS + 3);
                    rejections = 0;
                    assertThat(callEverySecond(caller, 3))
                            .allSatisfy(each -> assertThat(each).isCompletedWithValue("ok"));
                    assertThat(rejections).isZero();
                }
                case NON_IDEMPOTENT_EFFECT_HAPPENS_AT_MOST_ONCE -> payDuringAnOutage(caller);
                case HUNG_DEPENDENCY_DELAYS_FEW_CALLERS_WITH_A_TIME_LIMIT -> callWithATimeLimit(caller);
            }
            assertThat(time.failures()).isEmpty();
        }

        /** The effect precedes the generated calls. The retry is on the same method as the breaker, or around it. */
        private void payDuringAnOutage(Caller caller) {
            var retry = policy(Retry.class).with(Retry::delay, 2_000L * DELAY_SECONDS);
            var once = policy(Idempotent.class).with(Idempotent::value, false);
            Caller body = () -> {
                effects++;
                return caller.get();
            };
            Caller payment = switch (random.nextInt(3)) {
                case 0 -> guarded(guard(retry, once), body);
                case 1 -> guarded(Guard.of("outer", retry), guarded(guard(once), body));
                default -> guarded(Guard.of("outer", retry, once), guarded(guard(), body));
            };
            fails = any -> true;
            for (int i = 0; i < 2 * volume; i++) {
                effects = 0;
                CompletableFuture<String> call = payment.get();
                time.advance(Duration.ofMinutes(5));
                assertThat(call).isDone();
                assertThat(effects).isOne();
            }
        }

        /** The only caller interrupts each trial after its time limit. */
        private void callWithATimeLimit(Caller caller) {
            Duration limit = Duration.ofMillis(100 + random.nextInt(3_000));
            fails = any -> true;
            while (rejections == 0) {
                callEverySecond(caller, 1);
            }
            hang = () -> {
                time.advance(limit);
                Thread.currentThread().interrupt();
            };
            int delayed = 0;
            Duration end = time.now().plusSeconds(3 * DELAY_SECONDS + 1);
            while (time.now().compareTo(end) < 0) {
                var unused = caller.get();
                delayed += Thread.interrupted() ? 1 : 0;
                time.advance(Duration.ofSeconds(1));
            }
            assertThat(delayed).as("one trial for each delay").isBetween(1, 3);
        }

        private List<CompletableFuture<String>> callEverySecond(Caller caller, int seconds) {
            List<CompletableFuture<String>> calls = new ArrayList<>();
            for (int i = 0; i < seconds; i++) {
                calls.add(caller.get());
                time.advance(Duration.ofSeconds(1));
            }
            return calls;
        }

        private CompletableFuture<String> request() {
            if (hang != null && !Thread.currentThread().isInterrupted()) {
                hang.run();
            }
            CompletableFuture<String> reply = new CompletableFuture<>();
            Runnable answer = fails.test(++requests)
                    ? () -> reply.completeExceptionally(new IOException("down"))
                    : () -> reply.complete("ok");
            if (asynchronous) {
                time.schedule(1 + random.nextInt(1_000), answer);
            } else {
                answer.run();
            }
            return reply;
        }

        private Caller around(Caller inner) {
            Shape shape = Shape.values()[random.nextInt(Shape.values().length)];
            shapes.add(shape);
            return switch (shape) {
                case NESTED -> guarded(guard(), inner);
                case RECURSIVE -> recursive(guard(), 2 + random.nextInt(11), inner);
                case TRANSLATING ->
                    guarded(
                            guard(),
                            () -> inner.get()
                                    .exceptionallyCompose(
                                            any -> CompletableFuture.failedFuture(new IOException("other"))));
                case RETRYING ->
                    guarded(guard(policy(Retry.class).with(Retry::maxRetries, 2).with(Retry::jitter, 0L)), inner);
                case WITH_HELPERS -> guarded(guard(), withHelpers(inner));
                case ABSORBING -> guarded(guard(), absorbing(inner));
                case FALLING_BACK -> perhapsGuarded(() -> inner.get().exceptionallyCompose(any -> inner.get()));
                case LOOPING -> guarded(guard(), looping(absorbing(inner)));
                case PARALLEL, CANCELLING -> perhapsGuarded(parallel(inner, shape == Shape.CANCELLING));
            };
        }

        private Caller recursive(Guard guard, int depth, Caller inner) {
            return depth == 0 ? inner : guarded(guard, recursive(guard, depth - 1, inner));
        }

        /** Adds no helpers beside absorbed failures: that is a batch with one bad item, which must not open a breaker. */
        private Caller withHelpers(Caller inner) {
            Caller helper = guarded(guard(), () -> CompletableFuture.completedFuture("ok"));
            return absorbs
                    ? inner
                    : () -> helper.get().thenCompose(any -> helper.get()).thenCompose(any -> inner.get());
        }

        private Caller absorbing(Caller inner) {
            absorbs = true;
            return () -> inner.get().exceptionally(any -> "default");
        }

        private Caller looping(Caller inner) {
            int count = size > 1 ? 2 : 2 + random.nextInt(12);
            size *= count;
            return () -> {
                CompletableFuture<String> last = inner.get();
                for (int i = 1; i < count; i++) {
                    last = last.thenCompose(any -> inner.get());
                }
                return last;
            };
        }

        private Caller parallel(Caller inner, boolean cancels) {
            size *= 3;
            width *= asynchronous ? 3 : 1;
            return () -> {
                List<CompletableFuture<String>> calls = List.of(inner.get(), inner.get(), inner.get());
                CompletableFuture<String> all = CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new))
                        .thenApply(any -> "ok");
                for (CompletableFuture<String> each : calls) {
                    var unused = each.whenComplete((value, failure) -> {
                        if (cancels && failure != null) {
                            all.completeExceptionally(failure);
                            calls.forEach(sibling -> sibling.cancel(true));
                        }
                    });
                }
                return all;
            };
        }

        private Caller perhapsGuarded(Caller body) {
            return random.nextBoolean() ? body : guarded(guard(), body);
        }

        private Guard guard(PolicySettings<?>... more) {
            PolicySettings<?>[] all = Arrays.copyOf(more, more.length + 1);
            all[more.length] = breaker;
            return Guard.of(GeneratedCallersTest.class, "method" + guards++, all);
        }

        private Caller guarded(Guard guard, Caller body) {
            return () -> {
                CompletableFuture<String> call;
                try {
                    call = asynchronous
                            ? guard.stage(body::get).toCompletableFuture()
                            : CompletableFuture.completedFuture(
                                    guard.call(() -> body.get().join()));
                } catch (RuntimeException failure) {
                    call = CompletableFuture.failedFuture(failure);
                }
                var unused = call.whenComplete(
                        (value, failure) -> rejections += failure instanceof CircuitBreakerOpenException ? 1 : 0);
                return call;
            };
        }
    }
}
