package dev.reknit.runtime.metrics;

import static dev.reknit.runtime.Guard.policy;
import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Bulkhead;
import dev.reknit.CircuitBreaker;
import dev.reknit.RateLimit;
import dev.reknit.Retry;
import dev.reknit.Timeout;
import dev.reknit.TimeoutException;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.Guard;
import dev.reknit.runtime.scenario.Staged;
import dev.reknit.runtime.time.SystemTime;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import org.junit.jupiter.api.Test;

/**
 * A million calls on eight threads (a tenth in the short run), with failures, timeouts and cancelled stages. Each
 * counter must match an independent count.
 */
class MillionCallsTest {
    private static final int THREADS = 8;
    private static final int CALLS = Boolean.getBoolean("reknit.slow") ? 1_000_000 : 100_000;

    /** One in this many attempts hangs until it is interrupted. */
    private static final int HANGING = 10_000;

    private final Environment environment = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);
    private final Guard guard = guard("ended", 50);

    /** For cancelled calls, which would count twice if they timed out before the cancellation. */
    private final Guard patient = guard("cancelled", 3_600_000);

    private final LongAdder attempts = new LongAdder();
    private final LongAdder returned = new LongAdder();
    private final LongAdder thrown = new LongAdder();
    private final LongAdder timedOut = new LongAdder();
    private final LongAdder cancelled = new LongAdder();

    private static Guard guard(String name, long timeoutMillis) {
        return Guard.of(
                name,
                policy(Retry.class)
                        .with(Retry::maxRetries, 2)
                        .with(Retry::jitter, 0L)
                        .with(Retry::retryOn, new Class[] {IOException.class}),
                policy(CircuitBreaker.class).with(CircuitBreaker::failureRatio, 1.0),
                policy(RateLimit.class).with(RateLimit::value, Integer.MAX_VALUE),
                policy(Timeout.class).with(Timeout::value, timeoutMillis),
                policy(Bulkhead.class).with(Bulkhead::value, 10 * THREADS));
    }

    @Test
    void everyCounter_matchesAnIndependentCount() throws Exception {
        environment.metrics().countSuccesses(true);
        AtomicBoolean over = new AtomicBoolean();
        ExecutorService pool = Executors.newFixedThreadPool(THREADS + 1);
        try {
            List<Future<?>> calling = new ArrayList<>();
            for (int i = 0; i < THREADS; i++) {
                SplittableRandom random = new SplittableRandom(i);
                calling.add(pool.submit(() -> environment.call(() -> callOften(random))));
            }
            Future<?> reading = pool.submit(() -> noCounterGoesDown(over));
            for (Future<?> each : calling) {
                each.get();
            }
            over.set(true);
            reading.get();
        } finally {
            pool.shutdownNow();
        }
        long all = attempts.sum();
        assertThat(returned.sum() + thrown.sum()).isEqualTo(CALLS);
        assertThat(sum("ft.invocations.total", "valueReturned")).isEqualTo(returned.sum());
        assertThat(sum("ft.invocations.total", "exceptionThrown")).isEqualTo(thrown.sum());
        assertThat(sum("ft.retry.calls.total", "")).isEqualTo(CALLS);
        assertThat(sum("ft.retry.calls.total", "valueReturned")).isEqualTo(returned.sum());
        assertThat(sum("ft.retry.retries.total", "")).isEqualTo(all - CALLS);
        assertThat(sum("ft.circuitbreaker.calls.total", "")).isEqualTo(all - cancelled.sum());
        assertThat(sum("ft.circuitbreaker.calls.total", "success")).isEqualTo(returned.sum());
        assertThat(sum("ft.ratelimit.calls.total", "permitted")).isEqualTo(all);
        assertThat(sum("ft.timeout.calls.total", "true")).isEqualTo(timedOut.sum());
        assertThat(sum("ft.timeout.calls.total", "false")).isEqualTo(all - timedOut.sum());
        assertThat(sum("ft.bulkhead.calls.total", "accepted")).isEqualTo(all);
        assertThat(timedOut.sum()).isPositive();
        assertThat(cancelled.sum()).isPositive();
    }

    private Object noCounterGoesDown(AtomicBoolean over) {
        Map<Meter, Long> before = new HashMap<>();
        while (!over.get()) {
            for (Meter each : environment.metrics().meters()) {
                if (each.type().kind() == MeterType.Kind.COUNTER) {
                    long now = each.value();
                    assertThat(now).isGreaterThanOrEqualTo(before.getOrDefault(each, 0L));
                    before.put(each, now);
                }
            }
        }
        return before;
    }

    private Object callOften(SplittableRandom random) {
        for (int i = 0; i < CALLS / THREADS; i++) {
            try {
                switch (random.nextInt(8)) {
                    case 0 -> outcome(guard.stage(() -> staged(random)));
                    case 1 -> completedLater(random);
                    case 2 -> cancel();
                    default -> guard.call(() -> attempt(random));
                }
                returned.increment();
            } catch (Exception failure) {
                thrown.increment();
                if (failure instanceof TimeoutException) {
                    timedOut.increment();
                }
            }
        }
        return "";
    }

    private void completedLater(SplittableRandom random) throws Exception {
        CompletableFuture<Object> first = new CompletableFuture<>();
        AtomicBoolean isFirst = new AtomicBoolean(true);
        CompletionStage<Object> guarded = guard.stage(() -> {
            if (isFirst.getAndSet(false)) {
                attempts.increment();
                return first;
            }
            return staged(random);
        });
        if (random.nextInt(4) == 0) {
            first.completeExceptionally(new IOException("later"));
        } else {
            first.complete("later");
        }
        outcome(guarded);
    }

    private void cancel() throws IOException {
        CompletionStage<Object> guarded = patient.stage(() -> {
            attempts.increment();
            return Staged.cancellable();
        });
        assertThat(guarded.toCompletableFuture().cancel(true)).isTrue();
        cancelled.increment();
        throw new IOException("cancelled");
    }

    private static void outcome(CompletionStage<Object> stage) throws Exception {
        try {
            stage.toCompletableFuture().join();
        } catch (CompletionException failed) {
            throw failed.getCause() instanceof Exception known ? known : failed;
        }
    }

    private Object attempt(SplittableRandom random) throws Exception {
        attempts.increment();
        if (random.nextInt(HANGING) == 0) {
            new CountDownLatch(1).await();
        }
        return outcome(random);
    }

    private CompletionStage<Object> staged(SplittableRandom random) throws Exception {
        attempts.increment();
        return random.nextInt(HANGING) == 0 ? Staged.cancellable() : CompletableFuture.completedFuture(outcome(random));
    }

    private static Object outcome(SplittableRandom random) throws Exception {
        return switch (random.nextInt(10)) {
            case 0 -> throw new IOException("no route");
            case 1 -> throw new UnsupportedOperationException("never");
            default -> "done";
        };
    }

    /** Returns the sum of the counters with a name and a tag value; an empty value matches all. */
    private long sum(String name, String tag) {
        return environment.metrics().meters().stream()
                .filter(each -> each.type().name().equals(name))
                .filter(each -> tag.isEmpty() || each.tags().containsValue(tag))
                .mapToLong(Meter::value)
                .sum();
    }
}
