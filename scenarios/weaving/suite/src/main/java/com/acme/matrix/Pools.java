package com.acme.matrix;

import dev.reknit.Classify;
import dev.reknit.Idempotent;
import dev.reknit.Redundant;
import dev.reknit.Strategy;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** A pool for each way of choosing members, over an interface with each type of result. */
@SuppressWarnings("NullAway.Init") // Reknit fills the fields.
final class Pools {
    /** A library's own type of future. */
    interface Promise<T> extends Future<T> {}

    private static final class Promised extends CompletableFuture<String> implements Promise<String> {}

    interface Api {
        CompletableFuture<String> completable();

        default String plain() {
            return completable().join();
        }

        default CompletionStage<String> stage() {
            return completable();
        }

        default Future<String> future() {
            return completable();
        }

        default Promise<String> promise() {
            Promised promised = new Promised();
            var unused = completable()
                    .handle((value, failure) ->
                            failure == null ? promised.complete(value) : promised.completeExceptionally(failure));
            return promised;
        }

        default Mono<String> mono() {
            return Mono.fromFuture(this::completable);
        }

        default Flux<String> flux() {
            return mono().flux();
        }
    }

    private final List<Api> members;

    @Redundant(from = "members")
    @Classify(failIf = "isBusy")
    @Idempotent
    private Api failover;

    @Redundant(from = "members", strategy = Strategy.ROUND_ROBIN)
    @Classify(failIf = "isBusy")
    @Idempotent
    private Api roundRobin;

    @Redundant(from = "members", strategy = Strategy.LEAST_LOADED)
    @Classify(failIf = "isBusy")
    @Idempotent
    private Api leastLoaded;

    @Redundant(from = "members", strategy = Strategy.FASTEST)
    @Classify(failIf = "isBusy")
    @Idempotent
    private Api fastest;

    @Redundant(from = "members", strategy = Strategy.VOTE, delay = 0)
    @Classify(failIf = "isBusy")
    private Api vote;

    @Redundant(from = "members", timeout = 500)
    @Classify(failIf = "isBusy")
    @Idempotent
    private Api timed;

    @Redundant(from = "members", timeout = 500)
    @Idempotent(false)
    @Classify(connectsOnce = true)
    private Api once;

    Pools(Api... members) {
        this.members = List.of(members);
    }

    Api by(Strategy strategy) {
        return switch (strategy) {
            case FAILOVER -> failover;
            case ROUND_ROBIN -> roundRobin;
            case LEAST_LOADED -> leastLoaded;
            case FASTEST -> fastest;
            case VOTE -> vote;
        };
    }

    Api timed() {
        return timed;
    }

    Api once() {
        return once;
    }

    private boolean isBusy(String answer) {
        return answer.equals("busy");
    }
}
