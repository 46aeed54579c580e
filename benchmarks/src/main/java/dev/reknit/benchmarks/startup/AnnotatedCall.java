package dev.reknit.benchmarks.startup;

import dev.reknit.CircuitBreaker;
import dev.reknit.Idempotent;
import dev.reknit.Retry;
import dev.reknit.preset.Resilient;
import java.io.IOException;

/** The guarded methods of {@link FirstUse}. */
final class AnnotatedCall {
    @Retry(jitter = 0)
    @CircuitBreaker
    String call() throws IOException {
        return FirstUse.work();
    }

    @Resilient
    @Idempotent
    String resilient() throws IOException {
        return FirstUse.work();
    }
}
