package dev.reknit.runtime.resilient;

import static dev.reknit.runtime.Guard.policy;
import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Bulkhead;
import dev.reknit.CircuitBreaker;
import dev.reknit.Classify;
import dev.reknit.Fallback;
import dev.reknit.Hedge;
import dev.reknit.Idempotent;
import dev.reknit.RateLimit;
import dev.reknit.Redundant;
import dev.reknit.Retry;
import dev.reknit.Timeout;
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
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A call that is declared {@code @Idempotent(false)} takes effect at most once. Each seed generates such a payment, and
 * the policies, pools and calls around it. Its requests are rejected, refused, lost or late at random.
 */
class GeneratedEffectsTest {
    private static final long FIRST_SEED = Long.getLong("reknit.seed", 1);
    private static final int SEEDS = Boolean.getBoolean("reknit.slow") ? 1_250 : 150;
    private static final int CALLS = 12;
    private static final long TIMEOUT_MILLIS = 1_000;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anyComposition_neverCountsTwo(boolean asynchronous) {
        int paidByRepetition = 0;
        for (long seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
            Application application = new Application(seed, asynchronous);
            try (Environment.Binding ignored = application.environment.bind()) {
                paidByRepetition += application.pay();
            } catch (AssertionError failure) {
                throw new AssertionError(
                        "-Dreknit.seed=" + seed + " " + application.shapes + failure.getMessage(), failure);
            }
        }
        // Never repeating anything would satisfy the property too.
        assertThat(paidByRepetition).isGreaterThan(SEEDS / 5);
    }

    /** A blocking caller returns a completed future. */
    private interface Caller extends Supplier<CompletableFuture<String>> {}

    interface Service {
        String call();

        CompletableFuture<String> callLater();
    }

    private record Member(Caller body) implements Service {
        @Override
        public String call() {
            return body.get().join();
        }

        @Override
        public CompletableFuture<String> callLater() {
            return body.get();
        }
    }

    @SuppressWarnings("NullAway.Init") // The weaver assigns the pools.
    private static final class Pools {
        final List<Service> members;

        @Redundant(from = "members")
        @Classify(RepeatableAlone.class)
        Service undeclared;

        @Redundant(from = "members")
        @Idempotent(false)
        Service declared;

        @Redundant(from = "members")
        @Idempotent(false)
        @Classify(connectsOnce = true)
        Service ofOneRequest;

        Pools(Caller first, Caller second) {
            members = List.of(new Member(first), new Member(second), new Member(first::get));
        }
    }

    private static final class Application {
        final VirtualTime time = VirtualTime.autoAdvancing();
        final Environment environment = new Environment(time, time, new Random(0));
        final List<String> shapes = new ArrayList<>();
        final Random random;
        final boolean asynchronous;

        int guards;
        int effects;
        int paymentRequests;

        Application(long seed, boolean asynchronous) {
            this.random = new Random(seed * 0x9E3779B97F4A7C15L);
            this.asynchronous = asynchronous;
        }

        /** Makes the calls, and returns how many of them have paid by a repetition. */
        int pay() {
            Caller caller = payment();
            for (int level = random.nextInt(4); level > 0; level--) {
                caller = around(caller);
            }
            int paidByRepetition = 0;
            for (int i = 0; i < CALLS; i++) {
                effects = 0;
                paymentRequests = 0;
                CompletableFuture<String> call = caller.get();
                time.advance(Duration.ofMinutes(10));
                assertThat(call).isDone();
                assertThat(effects).as("effects of call %d", i).isLessThanOrEqualTo(1);
                paidByRepetition += effects == 1 && paymentRequests > 1 ? 1 : 0;
            }
            assertThat(time.failures()).isEmpty();
            return paidByRepetition;
        }

        /** Returns a declared call. It has {@code connectsOnce} only if it really makes a single request. */
        private Caller payment() {
            PolicySettings<?> declared = Guard.idempotent(false);
            PolicySettings<?> once = policy(Classify.class).with(Classify::connectsOnce, true);
            Caller request = () -> request(/* pays= */ true);
            return switch (choose("one request", "two requests", "delegating", "pool of one", "pool of two")) {
                case "one request" -> guarded(request, declared, once);
                case "two requests" -> guarded(followed(request), declared);
                case "delegating" -> guarded(guarded(request, declared, once), declared, once);
                case "pool of one" -> pooled(new Pools(guarded(request, declared, once), request).ofOneRequest);
                default -> pooled(new Pools(followed(request), followed(request)).declared);
            };
        }

        private Caller around(Caller inner) {
            return switch (choose("guard", "followed", "translating", "absorbing", "declared", "pool", "hedge")) {
                case "guard" -> guarded(inner);
                case "followed" -> guarded(followed(inner));
                case "translating" ->
                    guarded(() -> inner.get()
                            .exceptionallyCompose(any -> CompletableFuture.failedFuture(new ConnectException())));
                case "absorbing" -> guarded(followed(() -> inner.get().exceptionally(any -> "unknown")));
                case "declared" -> guarded(followed(inner), Guard.idempotent(false));
                case "pool" -> pooled(new Pools(followed(inner), inner).undeclared);
                // A blocking hedge would need real threads.
                default -> asynchronous ? call(guard(List.of(policy(Hedge.class))), inner) : inner;
            };
        }

        /** Adds a second request, such as a mail, which is unguarded, guarded, or declared too. */
        private Caller followed(Caller first) {
            Caller request = () -> request(/* pays= */ false);
            Caller second = switch (choose("plain mail", "guarded mail", "declared mail")) {
                case "plain mail" -> request;
                case "guarded mail" -> guarded(request);
                default ->
                    guarded(
                            request,
                            Guard.idempotent(false),
                            policy(Classify.class).with(Classify::connectsOnce, true));
            };
            return () -> first.get().thenCompose(any -> second.get());
        }

        private CompletableFuture<String> request(boolean pays) {
            int fate = random.nextInt(6);
            boolean isRefused = fate < 2;
            paymentRequests += pays ? 1 : 0;
            effects += pays && !isRefused ? 1 : 0;
            CompletableFuture<String> reply = new CompletableFuture<>();
            Runnable answer = isRefused || fate == 2
                    ? () -> reply.completeExceptionally(isRefused ? new ConnectException() : new IOException("reset"))
                    : () -> reply.complete("ok");
            long nanos = Duration.ofMillis(fate == 3 ? 8 * TIMEOUT_MILLIS : 1).toNanos();
            if (asynchronous) {
                time.schedule(nanos, answer);
                return reply;
            }
            try {
                time.sleep(nanos);
                answer.run();
            } catch (InterruptedException timedOut) {
                reply.completeExceptionally(timedOut);
            }
            return reply;
        }

        /** Guards a body with the given qualifiers and a random choice of policies. */
        private Caller guarded(Caller body, PolicySettings<?>... qualifiers) {
            List<PolicySettings<?>> policies = new ArrayList<>(List.of(qualifiers));
            policies.add(random.nextBoolean() ? policy(Retry.class) : policy(Resilient.class));
            if (qualifiers.length == 0) {
                policies.add(Guard.classify(RepeatableAlone.class));
            }
            for (PolicySettings<?> each : List.of(
                    policy(CircuitBreaker.class)
                            .with(CircuitBreaker::requestVolumeThreshold, 2)
                            .with(CircuitBreaker::delay, random.nextBoolean() ? 200L : 1_500_000L),
                    policy(RateLimit.class).with(RateLimit::value, 1),
                    policy(Bulkhead.class).with(Bulkhead::value, 1),
                    policy(Timeout.class).with(Timeout::value, TIMEOUT_MILLIS),
                    policy(Fallback.class).answer(Fallback::fallbackMethod, failure -> {
                        throw new ConnectException("the fallback's server");
                    }))) {
                if (random.nextInt(3) == 0) {
                    policies.add(each);
                }
            }
            return call(guard(policies), body);
        }

        private Guard guard(List<PolicySettings<?>> policies) {
            return Guard.of(
                    GeneratedEffectsTest.class, "method" + guards++, policies.toArray(PolicySettings<?>[]::new));
        }

        private Caller call(Guard guard, Caller body) {
            return () -> asynchronous
                    ? guard.stage(body::get).toCompletableFuture()
                    : completed(() -> guard.call(() -> body.get().join()));
        }

        private Caller pooled(Service pool) {
            return () -> asynchronous ? pool.callLater() : completed(pool::call);
        }

        private static CompletableFuture<String> completed(Supplier<String> blocking) {
            try {
                return CompletableFuture.completedFuture(blocking.get());
            } catch (Exception failure) {
                return CompletableFuture.failedFuture(failure);
            }
        }

        private String choose(String... choices) {
            String chosen = choices[random.nextInt(choices.length)];
            shapes.add(chosen);
            return chosen;
        }
    }
}
