package dev.reknit.runtime.combinations;

import static dev.reknit.runtime.Guard.policy;
import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.BreakerScope;
import dev.reknit.Bulkhead;
import dev.reknit.CircuitBreaker;
import dev.reknit.CircuitBreakerOpenException;
import dev.reknit.Hedge;
import dev.reknit.RateLimit;
import dev.reknit.Retry;
import dev.reknit.Timeout;
import dev.reknit.TimeoutMode;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.Guard;
import dev.reknit.runtime.PolicySettings;
import dev.reknit.runtime.internal.AdmissionStack;
import dev.reknit.testkit.VirtualTime;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Once the faults end, calls succeed again within a bounded time, and all permits are back. Each seed nests up to three
 * guards with random policies, which may share their breaker, bulkhead and rate limit by name.
 */
@org.junit.jupiter.api.Timeout(value = 10, unit = TimeUnit.MINUTES)
@Tag("integration")
class LivenessTest {
    private static final long FIRST_SEED = Long.getLong("reknit.seed", 1);
    private static final int SEEDS = Boolean.getBoolean("reknit.slow") ? 750 : 300;

    /** Longer than the retries, the grace periods of three levels, and the delays of the breakers together. */
    private static final Duration RECOVERY = Duration.ofSeconds(90);

    /** How long a blocking client waits for a lost reply. */
    private static final long READ_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);

    @Test
    void afterRandomFaults_callsSucceed_andAllPermitsAreBack() {
        for (long seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
            Simulation simulation = new Simulation(seed);
            try (Environment.Binding ignored = simulation.environment.bind()) {
                simulation.run();
            } catch (Exception | AssertionError failure) {
                throw new AssertionError("-Dreknit.seed=" + seed, failure);
            }
        }
    }

    private static final class Simulation {
        final VirtualTime time = VirtualTime.autoAdvancing();
        final Random random;
        final Environment environment;
        final List<Guard> guards = new ArrayList<>();
        final boolean asynchronous;
        final int permits;
        final int trials;
        final BreakerScope scope;

        /** Keeps the lost replies reachable, as a map of pending requests does. */
        final List<CompletableFuture<String>> lost = new ArrayList<>();

        volatile boolean faulty = true;

        Simulation(long seed) {
            random = new Random(seed * 0x9E3779B97F4A7C15L);
            environment = new Environment(time, time, new Random(seed));
            asynchronous = random.nextInt(3) > 0;
            permits = 1 + random.nextInt(3);
            trials = 1 + random.nextInt(3);
            scope = random.nextInt(4) == 0 ? BreakerScope.KEY : BreakerScope.METHOD;
        }

        void run() throws Exception {
            for (int level = random.nextInt(3); level >= 0; level--) {
                guards.add(guard("level" + level));
            }
            List<CompletableFuture<String>> calls = new ArrayList<>();
            for (int i = 0; i < 40; i++) {
                calls.add(call(random.nextInt(guards.size())));
                time.advance(Duration.ofMillis(random.nextInt(300)));
                if (random.nextInt(5) == 0) {
                    calls.get(random.nextInt(calls.size())).cancel(true);
                }
            }
            faulty = false;
            // Without a timeout, a call waits for a lost reply until its caller gives up.
            calls.forEach(each -> each.cancel(true));
            awaitOtherThreads();
            boolean cancelsSiblings = asynchronous && random.nextBoolean();
            for (int second = 0; second < RECOVERY.toSeconds(); second++) {
                var unused = cancelsSiblings ? firstOfTwo() : call(0);
                time.advance(Duration.ofSeconds(1));
            }
            if (cancelsSiblings) {
                assertThat(environment.view().breakers())
                        .allMatch(each -> each.state().equals("CLOSED"));
                time.advance(RECOVERY);
            }
            for (int i = 0; i < 20; i++) {
                CompletableFuture<String> call = call(0);
                time.advance(Duration.ofSeconds(1));
                assertThat(call).isCompletedWithValue("ok");
            }
            awaitOtherThreads();
            time.advance(RECOVERY);
            assertThat(environment.view().bulkheads()).allMatch(each -> each.running() == 0 && each.waiting() == 0);
            assertThat(environment.view().breakers())
                    .allMatch(each -> each.state().equals("CLOSED"));
            assertThat(AdmissionStack.capture()).isEmpty();
            assertThat(time.pending()).isEmpty();
            assertThat(time.failures()).isEmpty();
        }

        /** Makes two calls, and cancels the first if a breaker rejects the second. */
        private CompletableFuture<String> firstOfTwo() {
            CompletableFuture<String> first = call(0);
            var unused = call(0).whenComplete((value, failure) -> {
                if (failure instanceof CircuitBreakerOpenException) {
                    first.cancel(true);
                }
            });
            return first;
        }

        private void awaitOtherThreads() {
            while (environment.attemptsOnOwnThreads() > 0) {
                Thread.yield();
            }
        }

        private Guard guard(String name) {
            List<PolicySettings<?>> policies = new ArrayList<>();
            if (random.nextBoolean()) {
                policies.add(policy(Retry.class).with(Retry::maxRetries, 1 + random.nextInt(2)));
            }
            if (random.nextInt(4) > 0) {
                policies.add(policy(CircuitBreaker.class)
                        .with(CircuitBreaker::name, name())
                        .with(CircuitBreaker::scope, scope)
                        .with(CircuitBreaker::requestVolumeThreshold, 4)
                        .with(CircuitBreaker::successThreshold, trials)
                        .with(CircuitBreaker::delay, 2_000L));
            }
            if (random.nextInt(3) == 0) {
                // A call takes up to three permits of a shared limit, and wastes up to two if an inner level is
                // rejected. With a limit of 4, the retry of each call can therefore delay the next call indefinitely.
                policies.add(
                        policy(RateLimit.class).with(RateLimit::name, name()).with(RateLimit::value, 8));
            }
            if (random.nextInt(3) > 0) {
                boolean detaches = asynchronous && random.nextInt(4) == 0;
                policies.add(policy(Timeout.class)
                        .with(Timeout::value, 200L + random.nextInt(1_000))
                        .with(Timeout::mode, detaches ? TimeoutMode.DETACH : TimeoutMode.INTERRUPT));
            }
            if (random.nextInt(4) > 0 || policies.isEmpty()) {
                policies.add(policy(Bulkhead.class)
                        .with(Bulkhead::name, name())
                        .with(Bulkhead::scope, scope)
                        .with(Bulkhead::value, permits)
                        .with(Bulkhead::waitingTaskQueue, random.nextInt(3)));
            }
            if (random.nextInt(4) == 0) {
                policies.add(policy(Hedge.class).with(Hedge::delay, 100L));
            }
            return Guard.of(LivenessTest.class, name, policies.toArray(PolicySettings<?>[]::new));
        }

        private String name() {
            return random.nextInt(3) > 0 ? "shared" : "";
        }

        private CompletableFuture<String> call(int level) {
            try {
                return asynchronous
                        ? stage(level).toCompletableFuture()
                        : CompletableFuture.completedFuture(blocking(level));
            } catch (Exception failure) {
                return CompletableFuture.failedFuture(failure);
            }
        }

        private String blocking(int level) throws Exception {
            if (level < guards.size()) {
                return guards.get(level).call("key", () -> blocking(level + 1));
            }
            int fault = faulty ? random.nextInt(4) : 0;
            if (fault >= 2) {
                time.sleep(fault == 2 ? READ_TIMEOUT_NANOS : TimeUnit.MILLISECONDS.toNanos(random.nextInt(500)));
            }
            if (fault == 1 || fault == 2) {
                throw new IOException("down");
            }
            return "ok";
        }

        private CompletionStage<String> stage(int level) throws IOException {
            if (level < guards.size()) {
                return guards.get(level).stage("key", () -> stage(level + 1));
            }
            CompletableFuture<String> reply = new CompletableFuture<>();
            long nanos = TimeUnit.MILLISECONDS.toNanos(random.nextInt(faulty ? 2_000 : 50));
            switch (faulty ? random.nextInt(6) : 0) {
                case 0 -> time.schedule(nanos, () -> reply.complete("ok"));
                case 1 -> time.schedule(nanos, () -> reply.completeExceptionally(new IOException("down")));
                case 2 -> throw new IOException("refused");
                case 3 -> {
                    var unused = reply.whenComplete((value, failure) -> lost.remove(reply));
                    lost.add(reply);
                }
                default -> lost.add(reply);
            }
            return reply;
        }
    }
}
