package com.acme.matrix;

import dev.reknit.FailedCall;
import dev.reknit.FallbackHandler;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** A fallback for both blocking and asynchronous methods. */
final class Instead implements FallbackHandler<Object> {
    @Override
    public Object handle(FailedCall call) {
        return call.method().getReturnType() == CompletionStage.class
                ? CompletableFuture.completedFuture("instead")
                : "instead";
    }
}
