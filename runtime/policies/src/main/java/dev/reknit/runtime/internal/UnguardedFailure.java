package dev.reknit.runtime.internal;

import java.util.Objects;

/**
 * Wraps a failure that happened during an attempt but is not the guarded method's, such as a rejection by a
 * container's advice. Policies release their permits, and neither count, retry nor answer it. The caller receives
 * the wrapped failure.
 */
public final class UnguardedFailure extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** Wraps the failure that the caller is to receive. */
    public UnguardedFailure(Throwable failure) {
        super(null, failure, false, false);
    }

    /** Returns the wrapped failure. */
    public Throwable failure() {
        return Objects.requireNonNull(getCause());
    }
}
