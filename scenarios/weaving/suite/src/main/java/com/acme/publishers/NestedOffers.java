package com.acme.publishers;

import dev.reknit.Bulkhead;
import dev.reknit.CircuitBreaker;
import reactor.core.publisher.Flux;

/** Publishers that are built on each other, and share a breaker and a bulkhead. */
@CircuitBreaker(name = "offers", requestVolumeThreshold = 2)
@Bulkhead(name = "offers", value = 1, waitingTaskQueue = 0)
public class NestedOffers {
    public Flux<String> outer(Flux<String> source) {
        return inner(source).map(String::strip);
    }

    public Flux<String> inner(Flux<String> source) {
        return source;
    }
}
