package dev.reknit.benchmarks.pending;

import dev.reknit.Bulkhead;
import dev.reknit.CircuitBreaker;
import dev.reknit.Retry;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Supplier;

/** Calls of a method that returns a pending stage, which the caller then completes. */
abstract class Stages implements Supplier<String> {
    private CompletableFuture<String> response = new CompletableFuture<>();

    /** The method that is measured. */
    abstract CompletionStage<String> call();

    final CompletionStage<String> send() {
        response = new CompletableFuture<>();
        return response;
    }

    @Override
    public final String get() {
        CompletionStage<String> result = call();
        response.complete(PendingCalls.ANSWER);
        return result.toCompletableFuture().getNow("");
    }

    static final class Unguarded extends Stages {
        @Override
        CompletionStage<String> call() {
            return send();
        }
    }

    static final class Reknit extends Stages {
        @Override
        @Retry(jitter = 0)
        @CircuitBreaker
        @Bulkhead(value = 10, waitingTaskQueue = 0)
        CompletionStage<String> call() {
            return send();
        }
    }

    static final class Resilience4j extends Stages {
        private final PeerPolicies peer = new PeerPolicies();

        /** Starts no thread, since no attempt fails. */
        private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();

        private final Supplier<CompletionStage<String>> decorated =
                io.github.resilience4j.retry.Retry.decorateCompletionStage(
                        peer.retry,
                        timer,
                        peer.breaker.decorateCompletionStage(
                                io.github.resilience4j.bulkhead.Bulkhead.decorateCompletionStage(
                                        peer.bulkhead, this::send)));

        @Override
        CompletionStage<String> call() {
            return decorated.get();
        }
    }
}
