package com.acme.everyday;

import dev.reknit.Bulkhead;
import dev.reknit.Checkpointed;
import dev.reknit.CircuitBreaker;
import dev.reknit.Fallback;
import dev.reknit.Hedge;
import dev.reknit.RateLimit;
import dev.reknit.Redundant;
import dev.reknit.Retry;
import dev.reknit.Timeout;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/** Makes one call under each policy, and returns the outcomes. */
public final class Calls implements Supplier<List<String>> {
    private final List<IntSupplier> sources = List.of(
            () -> {
                throw new Refused("the first is down");
            },
            () -> 2);

    @Redundant(from = "sources")
    @SuppressWarnings("NullAway.Init") // filled by Reknit
    private IntSupplier source;

    private final List<String> state = new ArrayList<>();
    private int tries;

    /** Called by reflection. */
    public Calls() {}

    @Override
    public List<String> get() {
        return List.of(
                "retry " + told(this::retried),
                "stage " + told(() -> later().toCompletableFuture().join()),
                "fallback " + told(() -> answered("x")),
                "breaker " + told(this::broken) + told(this::broken) + told(this::broken),
                "rate limit " + told(this::limited) + told(this::limited),
                "timeout " + told(this::slow),
                "bulkhead " + told(() -> alone(() -> alone(() -> 1))),
                "hedge " + told(() -> hedged(() -> 3)),
                "redundant " + told(() -> source.getAsInt()),
                "checkpoint " + told(this::half) + state);
    }

    private static String told(Callable<Object> call) {
        try {
            return call.call() + " ";
        } catch (Exception thrown) {
            return thrown.getClass().getSimpleName() + " ";
        }
    }

    @Retry(maxRetries = 2, jitter = 0)
    private int retried() {
        if (++tries < 3) {
            throw new Refused("try " + tries);
        }
        return tries;
    }

    @Retry(maxRetries = 2, jitter = 0)
    private CompletionStage<Integer> later() {
        return ++tries < 5
                ? CompletableFuture.failedFuture(new Refused("try " + tries))
                : CompletableFuture.completedFuture(tries);
    }

    @Fallback(fallbackMethod = "other")
    private String answered(String of) {
        throw new Refused(of);
    }

    private String other(String of) {
        return "other than " + of;
    }

    @CircuitBreaker(requestVolumeThreshold = 2, failureRatio = 1, delay = 1, delayUnit = ChronoUnit.HOURS)
    private int broken() {
        throw new Refused("down");
    }

    @RateLimit(value = 1, window = 1, windowUnit = ChronoUnit.HOURS)
    private int limited() {
        return 1;
    }

    @Timeout(20)
    private int slow() throws InterruptedException {
        new CountDownLatch(1).await();
        return 0;
    }

    @Bulkhead(1)
    private Object alone(Callable<Object> within) throws Exception {
        return within.call();
    }

    @Hedge(delay = 1, delayUnit = ChronoUnit.HOURS)
    private Object hedged(Callable<Object> body) throws Exception {
        return body.call();
    }

    @Checkpointed
    private int half() {
        state.add("half");
        throw new Refused("of it");
    }
}
