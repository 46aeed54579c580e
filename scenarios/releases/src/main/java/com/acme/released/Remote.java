package com.acme.released;

import static com.acme.released.Policies.outcome;

import dev.reknit.Retry;
import dev.reknit.preset.Resilient;
import dev.reknit.runtime.Reknit;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;

/** Calls under the preset that release 6694f5d6 added. Each outcome differs from that of an unguarded call. */
final class Remote {
    private int attempts;

    String run() {
        String retried = outcome(this::fetch);
        String timedOut = outcome(
                () -> hang().handle((result, failure) -> failure.getClass().getSimpleName())
                        .join());
        Reknit.circuitBreakers().named("depot").forEach(breaker -> breaker.forceOpen());
        return String.join("\n", "retry " + retried, "timeout " + timedOut, "breaker " + outcome(this::fetch));
    }

    @Resilient(name = "depot", timeout = 60_000)
    private String fetch() throws IOException {
        if (++attempts < 3) {
            throw new IOException("down");
        }
        return String.valueOf(attempts);
    }

    @Resilient(timeout = 20)
    @Retry(maxRetries = 0)
    private CompletableFuture<String> hang() {
        return new CompletableFuture<>();
    }
}
