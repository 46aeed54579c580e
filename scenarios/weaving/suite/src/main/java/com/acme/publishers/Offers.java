package com.acme.publishers;

import dev.reknit.Bulkhead;
import dev.reknit.CircuitBreaker;
import dev.reknit.Fallback;
import dev.reknit.Hedge;
import dev.reknit.Locked;
import dev.reknit.RateLimit;
import dev.reknit.Redundant;
import dev.reknit.Retry;
import dev.reknit.Timeout;
import java.util.function.Supplier;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Methods that call a server, one for each combination of policy and publisher type. */
class Offers {
    @Retry(maxRetries = 2, delay = 100, jitter = 0)
    Mono<String> retryMono(Supplier<Mono<String>> server) {
        return server.get();
    }

    @Retry(maxRetries = 2, delay = 100, jitter = 0)
    Flux<String> retryFlux(Supplier<Flux<String>> server) {
        return server.get();
    }

    @Retry(maxRetries = 2, delay = 100, jitter = 0, on = "isPending")
    @Bulkhead(1)
    Mono<String> pollMono(Supplier<Mono<String>> server) {
        return server.get();
    }

    @Retry(maxRetries = 2, delay = 100, jitter = 0, on = "isPending")
    @Bulkhead(1)
    Flux<String> pollFlux(Supplier<Flux<String>> server) {
        return server.get();
    }

    @Timeout(500)
    Mono<String> timeoutMono(Supplier<Mono<String>> server) {
        return server.get();
    }

    @Timeout(500)
    Flux<String> timeoutFlux(Supplier<Flux<String>> server) {
        return server.get();
    }

    @CircuitBreaker(requestVolumeThreshold = 2, delay = 5_000)
    Mono<String> breakerMono(Supplier<Mono<String>> server) {
        return server.get();
    }

    @CircuitBreaker(requestVolumeThreshold = 2, delay = 5_000)
    Flux<String> breakerFlux(Supplier<Flux<String>> server) {
        return server.get();
    }

    @Fallback(fallbackMethod = "cachedMono")
    Mono<String> fallbackMono(Supplier<Mono<String>> server) {
        return server.get();
    }

    @Fallback(fallbackMethod = "cachedFlux")
    Flux<String> fallbackFlux(Supplier<Flux<String>> server) {
        return server.get();
    }

    @Fallback(Cached.class)
    Mono<String> handlerMono(Supplier<Mono<String>> server) {
        return server.get();
    }

    @Fallback(Cached.class)
    Flux<String> handlerFlux(Supplier<Flux<String>> server) {
        return server.get();
    }

    @Bulkhead(value = 1, waitingTaskQueue = 1)
    Mono<String> bulkheadMono(Supplier<Mono<String>> server) {
        return server.get();
    }

    @Bulkhead(value = 1, waitingTaskQueue = 1)
    Flux<String> bulkheadFlux(Supplier<Flux<String>> server) {
        return server.get();
    }

    @Hedge(delay = 100)
    Mono<String> hedgeMono(Supplier<Mono<String>> server) {
        return server.get();
    }

    @Hedge(delay = 100)
    Flux<String> hedgeFlux(Supplier<Flux<String>> server) {
        return server.get();
    }

    @Redundant(alternates = "cachedMono")
    Mono<String> alternateMono(Supplier<Mono<String>> server) {
        return server.get();
    }

    @Redundant(alternates = "cachedFlux")
    Flux<String> alternateFlux(Supplier<Flux<String>> server) {
        return server.get();
    }

    @RateLimit(value = 2, window = 60)
    Mono<String> rateMono(Supplier<Mono<String>> server) {
        return server.get();
    }

    @RateLimit(value = 2, window = 60)
    Flux<String> rateFlux(Supplier<Flux<String>> server) {
        return server.get();
    }

    @Locked("offers")
    Mono<String> lockMono(Supplier<Mono<String>> server) {
        return server.get();
    }

    @Locked("offers")
    Flux<String> lockFlux(Supplier<Flux<String>> server) {
        return server.get();
    }

    @Remote
    Mono<String> allMono(Supplier<Mono<String>> server) {
        return server.get();
    }

    @Remote
    Flux<String> allFlux(Supplier<Flux<String>> server) {
        return server.get();
    }

    @Fallback(lastKnownGood = true)
    Mono<String> lastGood(Supplier<Mono<String>> server) {
        return server.get();
    }

    private Mono<String> cachedMono(Supplier<Mono<String>> server) {
        return Mono.just("cached");
    }

    private Flux<String> cachedFlux(Supplier<Flux<String>> server) {
        return Flux.just("cached");
    }

    private boolean isPending(String answer) {
        return "pending".equals(answer);
    }
}
