package dev.reknit.runtime.internal;

import java.util.Objects;

/**
 * Wraps a failure that occurred during an attempt but did not come from the guarded method, such as a rejection by a
 * container's advice. Policies release their permits, but do not count the failure, retry the call or apply a fallback.
 * The caller receives the wrapped failure.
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
