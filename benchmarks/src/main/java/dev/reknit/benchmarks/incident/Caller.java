package dev.reknit.benchmarks.incident;

import java.util.concurrent.CompletableFuture;

/** A guard whose calls each have their own request. */
interface Caller {
    /** Makes a call, each attempt of which sends the given request. */
    CompletableFuture<String> call(Endpoint request);
}
