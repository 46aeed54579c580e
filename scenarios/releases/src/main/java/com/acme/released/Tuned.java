package com.acme.released;

import static com.acme.released.Policies.outcome;

import dev.reknit.CircuitBreaker;
import dev.reknit.Classify;
import dev.reknit.Hedge;
import dev.reknit.RateLimit;
import dev.reknit.Retry;
import dev.reknit.Timeout;
import dev.reknit.TimeoutMode;
import dev.reknit.runtime.CurrentAttempt;
import java.io.IOException;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** Calls under the attributes that release 965233e2 added. Each outcome differs from that of the default values. */
final class Tuned {
    /** Runs each task on a thread named {@code own}. */
    public static final class OwnThreads implements Executor {
        @Override
        public void execute(Runnable task) {
            new Thread(task, "own").start();
        }
    }

    String run() {
        CompletableFuture<String> reply = new CompletableFuture<>();
        return String.join(
                "\n",
                "attempt " + outcome(this::exposed),
                "breaker " + outcome(this::broken) + " " + outcome(this::broken),
                "permits " + outcome(() -> weighted(2)) + " " + outcome(() -> weighted(1)),
                "detached " + outcome(() -> detached(reply).join()) + " " + reply.isDone(),
                "executor " + outcome(this::abandonable) + " " + outcome(this::hedged));
    }

    @Retry(jitterRatio = 0.5, delay = 1, exposeAttempt = true)
    @Classify(connectsOnce = true)
    private String exposed() throws IOException {
        if (CurrentAttempt.lastFailure().isEmpty()) {
            throw new IOException("down");
        }
        return CurrentAttempt.number() + " "
                + CurrentAttempt.lastFailure().orElseThrow().getMessage();
    }

    @CircuitBreaker(minimumCalls = 1, delay = 1, delayUnit = ChronoUnit.HOURS, delayFactor = 2, maxDelay = 8)
    private String broken() {
        throw new IllegalStateException("down");
    }

    @RateLimit(
            value = 5,
            window = 1,
            windowUnit = ChronoUnit.HOURS,
            permits = 2,
            permitsParameter = 0,
            pauseOnRetryAfter = true)
    private String weighted(int weight) {
        return "admitted";
    }

    @Timeout(value = 20, mode = TimeoutMode.DETACH)
    private CompletableFuture<String> detached(CompletableFuture<String> reply) {
        return reply;
    }

    @Timeout(value = 60_000, mode = TimeoutMode.ABANDON, executor = OwnThreads.class)
    private String abandonable() {
        return Thread.currentThread().getName();
    }

    @Hedge(delay = 60_000, mode = TimeoutMode.ABANDON, executor = OwnThreads.class)
    private String hedged() {
        return Thread.currentThread().getName();
    }
}
