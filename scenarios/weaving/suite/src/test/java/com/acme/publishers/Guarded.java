package com.acme.publishers;

import java.util.function.BiFunction;
import java.util.function.Supplier;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** A policy of {@link Offers}. */
enum Guarded {
    RETRY(Offers::retryMono, Offers::retryFlux),
    POLL(Offers::pollMono, Offers::pollFlux),
    TIMEOUT(Offers::timeoutMono, Offers::timeoutFlux),
    BREAKER(Offers::breakerMono, Offers::breakerFlux),
    FALLBACK(Offers::fallbackMono, Offers::fallbackFlux),
    HANDLER(Offers::handlerMono, Offers::handlerFlux),
    BULKHEAD(Offers::bulkheadMono, Offers::bulkheadFlux),
    HEDGE(Offers::hedgeMono, Offers::hedgeFlux),
    ALTERNATE(Offers::alternateMono, Offers::alternateFlux),
    RATE(Offers::rateMono, Offers::rateFlux),
    LOCK(Offers::lockMono, Offers::lockFlux),
    ALL(Offers::allMono, Offers::allFlux);

    final BiFunction<Offers, Supplier<Mono<String>>, Mono<String>> mono;
    final BiFunction<Offers, Supplier<Flux<String>>, Flux<String>> flux;

    Guarded(
            BiFunction<Offers, Supplier<Mono<String>>, Mono<String>> mono,
            BiFunction<Offers, Supplier<Flux<String>>, Flux<String>> flux) {
        this.mono = mono;
        this.flux = flux;
    }

    /** The number of attempts of a call that keeps failing. */
    int attempts() {
        return this == RETRY || this == POLL || this == ALL ? 3 : 1;
    }

    /** Whether such a call still gets a result. */
    boolean answers() {
        return this == FALLBACK || this == HANDLER || this == ALTERNATE || this == ALL;
    }
}
