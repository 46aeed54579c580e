package com.acme.publishers;

import dev.reknit.FailedCall;
import dev.reknit.FallbackHandler;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** A fallback for both kinds of publisher. */
final class Cached implements FallbackHandler<Object> {
    @Override
    public Object handle(FailedCall call) {
        return call.method().getReturnType() == Mono.class ? Mono.just("cached") : Flux.just("cached");
    }
}
