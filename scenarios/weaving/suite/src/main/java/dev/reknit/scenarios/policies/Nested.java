package dev.reknit.scenarios.policies;

import dev.reknit.Bulkhead;
import dev.reknit.CircuitBreaker;
import dev.reknit.Retry;
import dev.reknit.scenarios.Script;

/** Methods that call each other, and share a breaker and a bulkhead. */
@CircuitBreaker(name = "nested", requestVolumeThreshold = 2)
@Bulkhead(name = "nested", value = 1)
public final class Nested {
    public int outer(Script script) {
        return inner(script);
    }

    @Retry(maxRetries = 1, jitter = 0)
    public int retried(Script script) {
        return inner(script);
    }

    public int inner(Script script) {
        return script.attempt();
    }
}
