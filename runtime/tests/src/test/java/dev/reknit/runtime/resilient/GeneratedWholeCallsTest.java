package dev.reknit.runtime.resilient;

import static dev.reknit.runtime.Guard.policy;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Bulkhead;
import dev.reknit.CircuitBreaker;
import dev.reknit.Classify;
import dev.reknit.Fallback;
import dev.reknit.Hedge;
import dev.reknit.LeaderOnly;
import dev.reknit.Locked;
import dev.reknit.RateLimit;
import dev.reknit.RateLimitType;
import dev.reknit.Redundant;
import dev.reknit.Retry;
import dev.reknit.RetryAfter;
import dev.reknit.preset.Resilient;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.Guard;
import dev.reknit.runtime.PolicySettings;
import dev.reknit.runtime.RepeatableAlone;
import dev.reknit.testkit.VirtualTime;
import java.io.IOException;
import java.net.ConnectException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Crosses {@code answers}, {@code callTimeout} and {@code awaitRecovery} with the other call policies and with nested
 * calls. Each seed makes one application, whose items meet a faulty server. Blocking calls follow each other, and
 * stages overlap. The checks use only what the server and the caller have seen.
 */
@Tag("integration")
class GeneratedWholeCallsTest {
    private static final long FIRST_SEED = Long.getLong("reknit.seed", 1);
    private static final int SEEDS = Boolean.getBoolean("reknit.slow") ? 1_250 : 400;
    private static final int ITEMS = 12;

    private enum Trait {
        STAGE,
        IDEMPOTENT,
        ANSWERS,
        CALL_TIMEOUT,
        AWAIT_RECOVERY,
        MAX_DURATION,
        NO_WAIT,
        BREAKER,
        RATE_LIMIT,
        BULKHEAD,
        HEDGE,
        FALLBACK,
        ALTERNATE,
        LOCKED,
        LEADER_ONLY
    }

    private enum Nesting {
        /** The method sends the request itself. */
        NONE,
        /** It leaves the request to a declared call with policies of its own. */
        DELEGATES,
        /** It sends the request, and then makes a call that is often rejected. */
        AUDITS,
        /** It declares no idempotency, and calls a declared method that sends the request and audits. */
        DELEGATE_AUDITS
    }

    private static final class Declined extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    private static final class Busy extends IOException implements RetryAfter {
        private static final long serialVersionUID = 1;

        @Override
        public Duration retryAfter() {
            return ofMillis(1_500);
        }
    }

    /** The history of one call. */
    private static final class Item {
        final AtomicInteger executions = new AtomicInteger();
        Duration start = Duration.ZERO;
        Duration end = Duration.ZERO;
        volatile Duration lastAttempt = Duration.ZERO;
        volatile boolean declined;
        volatile boolean repeatedAfterDecline;

        @Nullable
        Object outcome;
    }

    @Test
    void generatedApplications_keepTheirLimits_andExecuteOnce() throws Exception {
        long answered = 0;
        for (long seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
            Application application = new Application(seed);
            try {
                for (Item each : application.environment.call(application::run)) {
                    application.check(each);
                    answered += "stored".equals(each.outcome) ? 1 : 0;
                }
            } catch (AssertionError | RuntimeException failure) {
                throw new AssertionError(
                        "-Dreknit.seed=" + seed + " " + application.nesting + application.traits + failure.getMessage(),
                        failure);
            }
        }
        assertThat(answered).isGreaterThan(SEEDS * ITEMS / 10);
    }

    private static final class Application {
        final VirtualTime time = VirtualTime.autoAdvancing();
        final Environment environment = new Environment(time, time, new Random(0));
        final Set<Trait> traits = EnumSet.noneOf(Trait.class);
        final Random random;
        final Nesting nesting;
        final long callTimeout;
        final long maxDuration;
        final Duration outage;

        Application(long seed) {
            random = new Random(seed * 0x9E3779B97F4A7C15L);
            for (Trait each : Trait.values()) {
                if (random.nextInt(5) < 2) {
                    traits.add(each);
                }
            }
            nesting = Nesting.values()[random.nextInt(Nesting.values().length)];
            if (audits()) {
                traits.add(Trait.AWAIT_RECOVERY); // Without it, a nested rejection counts as not executed.
            }
            if (has(Trait.AWAIT_RECOVERY)) {
                traits.add(Trait.CALL_TIMEOUT);
                traits.remove(Trait.NO_WAIT); // Rejections without a wait would never advance virtual time.
            }
            callTimeout = has(Trait.CALL_TIMEOUT) ? 500 + random.nextInt(8_000) : 0;
            maxDuration = has(Trait.MAX_DURATION) ? 200 + random.nextInt(3_000) : 0;
            outage = ofMillis(random.nextInt(3_000));
        }

        boolean has(Trait trait) {
            return traits.contains(trait);
        }

        boolean audits() {
            return nesting == Nesting.AUDITS || nesting == Nesting.DELEGATE_AUDITS;
        }

        void check(Item item) {
            assertThat(item.outcome).as("outcome").isNotNull().isNotInstanceOf(IllegalArgumentException.class);
            if (callTimeout > 0) {
                // An attempt whose permit is due exactly at the end gets the shortest timeout, a nanosecond.
                boolean beganAtEnd =
                        has(Trait.RATE_LIMIT) && item.lastAttempt.equals(item.start.plusMillis(callTimeout));
                assertThat(item.end.minus(item.start))
                        .as("length of the call")
                        .isLessThanOrEqualTo(ofMillis(callTimeout).plusNanos(beganAtEnd ? 1 : 0));
            }
            // These policies may delay the body of a retry that has begun in time.
            boolean startsLater = has(Trait.RATE_LIMIT) || has(Trait.BULKHEAD) || has(Trait.LOCKED) || has(Trait.HEDGE);
            if (maxDuration > 0 && !startsLater) {
                assertThat(item.lastAttempt.minus(item.start))
                        .as("start of the last attempt")
                        .isLessThanOrEqualTo(ofMillis(maxDuration));
            }
            if (!has(Trait.IDEMPOTENT)) {
                assertThat(item.executions.get()).as("executions").isBetween("stored".equals(item.outcome) ? 1 : 0, 1);
            }
            // A hedge may already be running when the answer arrives.
            if (has(Trait.ANSWERS) && item.declined && !has(Trait.HEDGE)) {
                assertThat(item.repeatedAfterDecline)
                        .as("repeated after an answer")
                        .isFalse();
                assertThat(item.outcome).as("answer").isInstanceOf(Declined.class);
            }
        }

        List<Item> run() {
            Guard outer = outer();
            Guard delegate = delegate();
            Guard audit = Guard.of(
                    "audit",
                    random.nextBoolean() ? breaker() : policy(RateLimit.class).with(RateLimit::value, 1));
            List<Item> items = new ArrayList<>();
            for (int i = 0; i < ITEMS; i++) {
                Item item = new Item();
                items.add(item);
                item.start = time.now();
                var unused = call(outer, () -> attempt(item, delegate, audit)).whenComplete((value, failure) -> {
                    item.end = time.now();
                    item.outcome = failure == null ? value : failure;
                });
                time.advance(ofMillis(random.nextInt(600)));
            }
            time.advance(ofMinutes(3));
            assertThat(time.failures()).isEmpty();
            return items;
        }

        private Guard outer() {
            environment.configuration().set("reknit/configs/outer/Retry/maxDuration", maxDuration + "ms");
            if (has(Trait.NO_WAIT)) {
                environment.configuration().set("reknit/configs/outer/Retry/delay", "0ms");
                environment.configuration().set("reknit/configs/outer/Retry/jitter", "0ms");
            }
            var preset = policy(Resilient.class)
                    .with(Resilient::timeout, 1_000)
                    .with(Resilient::callTimeout, callTimeout)
                    .with(Resilient::awaitRecovery, has(Trait.AWAIT_RECOVERY));
            List<PolicySettings<?>> policies = new ArrayList<>(List.of(Guard.configured("outer")));
            policies.add(has(Trait.ANSWERS) ? preset.with(Resilient::answers, Declined.class) : preset);
            if (nesting != Nesting.DELEGATE_AUDITS) {
                policies.addAll(List.of(connectsOnce(), Guard.idempotent(has(Trait.IDEMPOTENT))));
            } else {
                policies.add(Guard.classify(RepeatableAlone.class).with(Classify::connectsOnce, true));
            }
            traits.stream().map(this::policyOf).filter(Objects::nonNull).forEach(policies::add);
            return Guard.of("outer", policies.toArray(PolicySettings<?>[]::new));
        }

        private @Nullable PolicySettings<?> policyOf(Trait trait) {
            return switch (trait) {
                case BREAKER -> breaker();
                case RATE_LIMIT ->
                    policy(RateLimit.class)
                            .with(RateLimit::value, 2)
                            .with(RateLimit::window, 1 + random.nextInt(4))
                            .with(
                                    RateLimit::type,
                                    RateLimitType.values()[random.nextInt(RateLimitType.values().length)])
                            .with(RateLimit::maxWait, random.nextInt(3) * 5_000L)
                            .with(RateLimit::pauseOnRetryAfter, random.nextBoolean());
                case BULKHEAD -> policy(Bulkhead.class).with(Bulkhead::value, 1).with(Bulkhead::waitingTaskQueue, 2);
                case HEDGE -> policy(Hedge.class);
                case FALLBACK ->
                    policy(Fallback.class)
                            .answer(
                                    Fallback::fallbackMethod,
                                    failure -> has(Trait.STAGE)
                                            ? CompletableFuture.completedFuture("fallback")
                                            : "fallback");
                case ALTERNATE ->
                    policy(Redundant.class).instead(Redundant::alternates, () -> {
                        throw new ConnectException();
                    });
                case LOCKED -> policy(Locked.class).with(Locked::value, "lock");
                case LEADER_ONLY -> policy(LeaderOnly.class).with(LeaderOnly::value, "leader");
                default -> null;
            };
        }

        private Guard delegate() {
            var declared = Guard.idempotent(has(Trait.IDEMPOTENT));
            var retry = policy(Retry.class).with(Retry::answers, Declined.class);
            return audits()
                    ? Guard.of("delegate", declared, connectsOnce(), breaker())
                    : Guard.of("delegate", declared, connectsOnce(), breaker(), retry);
        }

        private static PolicySettings<?> connectsOnce() {
            return policy(Classify.class).with(Classify::connectsOnce, true);
        }

        private static PolicySettings<?> breaker() {
            return policy(CircuitBreaker.class)
                    .with(CircuitBreaker::requestVolumeThreshold, 3)
                    .with(CircuitBreaker::delay, 700);
        }

        private CompletionStage<String> attempt(Item item, Guard delegate, Guard audit) {
            item.lastAttempt = time.now();
            item.repeatedAfterDecline = item.declined;
            Supplier<CompletionStage<String>> work = () -> audits()
                    ? request(item)
                            .thenCompose(stored ->
                                    call(audit, () -> respond(5, random.nextBoolean() ? null : new IOException())))
                    : request(item);
            return nesting == Nesting.NONE || nesting == Nesting.AUDITS ? work.get() : call(delegate, work);
        }

        private CompletionStage<String> request(Item item) {
            if (time.now().compareTo(outage) < 0 || random.nextInt(5) == 0) {
                return respond(1 + random.nextInt(300), new ConnectException());
            }
            item.executions.incrementAndGet();
            return switch (random.nextInt(8)) {
                case 0 -> respond(20_000, null);
                case 1 -> respond(50, new IOException("reset"));
                case 2 -> respond(50, new Busy());
                case 3 -> {
                    item.declined = true;
                    yield CompletableFuture.failedFuture(new Declined());
                }
                default -> respond(1 + random.nextInt(400), null);
            };
        }

        /** Returns the server's response. A blocking application gets it as a completed stage. */
        private CompletionStage<String> respond(long millis, @Nullable Exception failure) {
            CompletableFuture<String> response = new CompletableFuture<>();
            Runnable arrive =
                    failure == null ? () -> response.complete("stored") : () -> response.completeExceptionally(failure);
            if (has(Trait.STAGE)) {
                var unused = time.schedule(ofMillis(millis).toNanos(), arrive);
                return response;
            }
            try {
                time.sleep(ofMillis(millis).toNanos());
                arrive.run();
            } catch (InterruptedException stop) {
                response.completeExceptionally(stop);
            }
            return response;
        }

        private CompletionStage<String> call(Guard guard, Supplier<CompletionStage<String>> body) {
            if (has(Trait.STAGE)) {
                return guard.stage(body::get);
            }
            try {
                return CompletableFuture.completedFuture(guard.call(() -> valueOf(body.get())));
            } catch (Exception failure) {
                return CompletableFuture.failedFuture(failure);
            }
        }

        private static String valueOf(CompletionStage<String> completed) throws Exception {
            try {
                return completed.toCompletableFuture().get();
            } catch (ExecutionException failed) {
                throw (Exception) failed.getCause();
            }
        }
    }
}
