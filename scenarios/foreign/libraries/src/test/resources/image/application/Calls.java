package com.acme;

import dev.reknit.*;
import dev.reknit.preset.Resilient;
import dev.reknit.runtime.Guard;
import java.io.IOException;
import java.nio.file.*;
import java.time.temporal.ChronoUnit;
import java.util.*;
import java.util.concurrent.*;
import java.util.concurrent.atomic.AtomicInteger;

/** One case for each call policy. */
public class Calls {
    interface Client {
        @Retry(jitter = 0)
        String get() throws IOException;

        default String loud() throws IOException {
            return get() + "!";
        }
    }

    private final AtomicInteger attempts = new AtomicInteger();
    private final List<Callable<String>> members = List.of(() -> succeedAt(9), () -> "second");

    @Redundant(from = "members")
    @Idempotent
    private Callable<String> pool;

    public Object run(String name) throws Exception {
        return switch (name) {
            case "first" -> first();
            case "retry" -> retry();
            case "stage" -> stage().toCompletableFuture().get();
            case "future" -> future().get();
            case "timeout" -> outcome(this::timeout);
            case "breaker" -> List.of(outcome(() -> breaker("a")), outcome(() -> breaker("a")), breaker("b"));
            case "limit" -> List.of(fixed(), outcome(this::fixed), rolling(), outcome(this::rolling));
            case "bulkhead" -> List.of(outcome(this::bulkhead), bulkhead().isCompletedExceptionally());
            case "hedge" -> hedge().get();
            case "fallback" -> List.of(cached(), cached(), fallback());
            case "locks" -> {
                leader();
                yield attempts;
            }
            case "pool" -> pool.call();
            case "alternates" -> primary();
            case "resilient" -> resilient();
            case "settings" -> configured();
            case "guard" ->
                Guard.of("g", Guard.policy(Retry.class).with(Retry::jitter, 0)).call(() -> succeedAt(2));
            case "client" -> Guard.client(Client.class, () -> succeedAt(2)).loud();
            case "files" -> {
                Path file = Files.writeString(Files.createDirectory(Path.of("data")).resolve("a"), "old");
                yield List.of(outcome(() -> overwrite(file)), Files.readString(file));
            }
            default -> throw new IllegalArgumentException(name);
        };
    }

    static String outcome(Callable<?> call) {
        try {
            call.call();
            return "returned";
        } catch (Exception failure) {
            failure.printStackTrace();
            return failure.getClass().getSimpleName();
        }
    }

    private String succeedAt(int attempt) throws IOException {
        if (attempts.incrementAndGet() < attempt) {
            throw new IOException("down");
        }
        return "attempt " + attempts;
    }

    @Retry
    @CircuitBreaker
    String first() {
        return "first";
    }

    @Retry(jitter = 0)
    String retry() throws IOException {
        return succeedAt(3);
    }

    @Retry(jitter = 0)
    CompletionStage<String> stage() throws IOException {
        return CompletableFuture.completedFuture(succeedAt(2));
    }

    @Retry(delay = 50)
    Future<String> future() throws IOException {
        return CompletableFuture.completedFuture(succeedAt(2));
    }

    @Timeout(20)
    String timeout() throws InterruptedException {
        return new SynchronousQueue<String>().take();
    }

    @CircuitBreaker(requestVolumeThreshold = 1, delay = 600_000, scope = BreakerScope.KEY)
    String breaker(@Key String key) throws IOException {
        return succeedAt(2);
    }

    @RateLimit(value = 1, windowUnit = ChronoUnit.DAYS)
    String fixed() {
        return "fixed";
    }

    @RateLimit(value = 1, windowUnit = ChronoUnit.DAYS, type = RateLimitType.ROLLING, scope = BreakerScope.INSTANCE)
    String rolling() {
        return "rolling";
    }

    @Bulkhead(value = 1, waitingTaskQueue = 0)
    CompletableFuture<String> bulkhead() {
        return new CompletableFuture<>();
    }

    @Hedge(delay = 1)
    @Idempotent
    CompletableFuture<String> hedge() {
        boolean hangs = attempts.incrementAndGet() == 1;
        return hangs ? new CompletableFuture<>() : CompletableFuture.completedFuture("hedged");
    }

    @Fallback(lastKnownGood = true)
    String cached() throws IOException {
        return succeedAt(attempts.get() * 9);
    }

    @Fallback(fallbackMethod = "other")
    String fallback() throws IOException {
        return succeedAt(9);
    }

    @Redundant(alternates = "other")
    String primary() throws IOException {
        return succeedAt(9);
    }

    private String other() {
        return "other";
    }

    @LeaderOnly("leader")
    void leader() {
        locked();
    }

    @Locked("lock")
    void locked() {
        attempts.incrementAndGet();
    }

    @Resilient(timeout = 60_000)
    @Idempotent
    String resilient() throws IOException {
        return succeedAt(2);
    }

    @Retry(maxRetries = 1, jitter = 0)
    String configured() throws IOException {
        return succeedAt(6);
    }

    @BackedUp("data")
    String overwrite(Path file) throws IOException {
        Files.writeString(file, "changed");
        return succeedAt(9);
    }
}
