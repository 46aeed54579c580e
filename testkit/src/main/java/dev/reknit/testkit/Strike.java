package dev.reknit.testkit;

import org.jspecify.annotations.Nullable;

/**
 * The combined effect of the faults on one attempt: a delay, and then a hang, a failure or the body.
 *
 * @param failure the exception to throw; null for none
 */
record Strike(long delayNanos, boolean hangs, @Nullable Throwable failure) {
    static final Strike NONE = new Strike(0, false, null);

    Strike later(long nanos) {
        return new Strike(delayNanos + nanos, hangs, failure);
    }

    Strike hanging() {
        return new Strike(delayNanos, true, failure);
    }

    Strike failing(Throwable with) {
        return new Strike(delayNanos, hangs, failure == null ? with : failure);
    }
}
