package dev.reknit.benchmarks.pending;

import dev.reknit.Bulkhead;
import dev.reknit.CircuitBreaker;
import dev.reknit.Idempotent;
import dev.reknit.Retry;
import dev.reknit.preset.Resilient;
import io.smallrye.faulttolerance.api.TypedGuard;
import jakarta.enterprise.util.TypeLiteral;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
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

    static final class Preset extends Stages {
        @Override
        @Resilient
        @Idempotent
        CompletionStage<String> call() {
            return send();
        }
    }

    static final class Resilience4j extends Stages {
        private final Supplier<CompletionStage<String>> decorated;

        Resilience4j(boolean timesOut) {
            decorated = new PeerPolicies().decorate(this::send, timesOut);
        }

        @Override
        CompletionStage<String> call() {
            return decorated.get();
        }
    }

    static final class SmallRye extends Stages {
        private final TypedGuard<CompletionStage<String>> guard;
        private final Supplier<CompletionStage<String>> method = this::send;

        SmallRye(boolean timesOut) {
            TypedGuard.Builder<CompletionStage<String>> builder = TypedGuard.create(
                            new TypeLiteral<CompletionStage<String>>() {})
                    .withRetry()
                    .maxRetries(3)
                    .jitter(0, ChronoUnit.MILLIS)
                    .done()
                    .withCircuitBreaker()
                    .requestVolumeThreshold(20)
                    .done()
                    .withBulkhead()
                    .limit(10)
                    .done();
            guard = (timesOut
                            ? builder.withTimeout()
                                    .duration(5, ChronoUnit.SECONDS)
                                    .done()
                            : builder)
                    .build();
        }

        @Override
        CompletionStage<String> call() {
            return guard.get(method);
        }
    }
}
