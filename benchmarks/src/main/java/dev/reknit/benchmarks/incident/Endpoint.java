package dev.reknit.benchmarks.incident;

import java.util.concurrent.CompletableFuture;

/** Something that answers requests: a server, or a guard in front of one. */
public interface Endpoint {
    /** Sends a request. */
    CompletableFuture<String> send();
}
