package dev.reknit.benchmarks.startup;

import dev.reknit.CircuitBreaker;
import dev.reknit.Retry;
import java.io.IOException;

/** The guarded method of {@link FirstUse}. */
final class AnnotatedCall {
    @Retry(jitter = 0)
    @CircuitBreaker
    String call() throws IOException {
        return FirstUse.work();
    }
}
