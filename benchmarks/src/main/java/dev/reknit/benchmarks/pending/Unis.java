package dev.reknit.benchmarks.pending;

import dev.reknit.Bulkhead;
import dev.reknit.CircuitBreaker;
import dev.reknit.Retry;
import io.smallrye.mutiny.Uni;
import io.smallrye.mutiny.subscription.UniEmitter;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Calls of a method that returns a {@link Uni}, which the caller completes after subscribing. */
abstract class Unis implements Supplier<String> {
    private @Nullable UniEmitter<? super String> response;
    private String received = "";
    private final Consumer<String> receiver = value -> received = value;

    /** The method that is measured. */
    abstract Uni<String> call();

    final Uni<String> send() {
        return Uni.createFrom().emitter(emitter -> response = emitter);
    }

    @Override
    public final String get() {
        received = "";
        var unused = call().subscribe().with(receiver);
        Objects.requireNonNull(response).complete(PendingCalls.ANSWER);
        return received;
    }

    static final class Unguarded extends Unis {
        @Override
        Uni<String> call() {
            return send();
        }
    }

    static final class Reknit extends Unis {
        @Override
        @Retry(jitter = 0)
        @CircuitBreaker
        @Bulkhead(value = 10, waitingTaskQueue = 0)
        Uni<String> call() {
            return send();
        }
    }

    /** Has no operators for Mutiny, and so guards a stage. */
    static final class Resilience4j extends Unis {
        private final Supplier<CompletionStage<String>> decorated =
                new PeerPolicies().decorate(() -> send().subscribeAsCompletionStage(), /* timesOut= */ false);

        @Override
        Uni<String> call() {
            return Uni.createFrom().completionStage(decorated);
        }
    }
}
