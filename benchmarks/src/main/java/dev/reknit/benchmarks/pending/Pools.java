package dev.reknit.benchmarks.pending;

import dev.reknit.Idempotent;
import dev.reknit.Redundant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executors;
import java.util.function.Supplier;

/** Calls of a pool's method that returns a stage, beside a lone retry. */
abstract class Pools implements Supplier<String> {

    private CompletableFuture<String> response = new CompletableFuture<>();

    interface Server {
        CompletionStage<String> send();
    }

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
        return result.toCompletableFuture().join();
    }

    static final class Unguarded extends Pools {
        @Override
        CompletionStage<String> call() {
            return send();
        }
    }

    @SuppressWarnings("NullAway.Init") // The weaver assigns the pool.
    static final class Reknit extends Pools {
        @SuppressWarnings("UnusedVariable") // The pool reads it.
        private final List<Server> servers = List.of(this::send, this::send, this::send);

        @Redundant(from = "servers")
        @Idempotent
        private Server pool;

        @Override
        CompletionStage<String> call() {
            return pool.send();
        }
    }

    static final class Resilience4j extends Pools {
        private final Supplier<CompletionStage<String>> retried =
                io.github.resilience4j.retry.Retry.decorateCompletionStage(
                        new PeerPolicies().retry, Executors.newSingleThreadScheduledExecutor(), this::send);

        @Override
        CompletionStage<String> call() {
            return retried.get();
        }
    }
}
