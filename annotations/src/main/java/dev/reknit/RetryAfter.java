package dev.reknit;

import java.time.Duration;

/**
 * A failure that specifies the minimum delay before a retry, like HTTP's {@code Retry-After} header (RFC 9110, section
 * 10.2.3). An application's exception implements it; {@link Retry} then waits at least that long, plus jitter, even
 * beyond {@link Retry#maxDelay()}. The exception may also be a cause of the one that is thrown. When the hint reaches
 * past {@link Retry#maxDuration()}, no further attempt is made.
 */
public interface RetryAfter {
    /** The time to wait from now; zero or negative means no hint. Never null. */
    Duration retryAfter();
}
