package dev.reknit.runtime;

import dev.reknit.runtime.event.Event;
import dev.reknit.runtime.event.Site;
import dev.reknit.runtime.internal.IncompleteRuntimeException;
import dev.reknit.runtime.internal.TransientErrors;

/**
 * The failures to set up the policies of one method. There is no way to tell whether a cause is transient, so the setup
 * is always retried: immediately for the first few times, then once a second, so that a permanent failure does not slow
 * down every call. Thread-safe.
 */
final class SetupFailures {
    private static final int IMMEDIATE_RETRIES = 8;
    private static final long INTERVAL_NANOS = 1_000_000_000;

    private final Environment environment;
    private volatile long count;
    private volatile long lastNanos;
    private volatile String reported = "";

    SetupFailures(Environment environment) {
        this.environment = environment;
    }

    /**
     * Records a failure, and reports it unless it repeats an earlier failure. Throws the failure if the call must not
     * run unguarded.
     */
    void add(Site site, Throwable failure) {
        TransientErrors.throwIfCauseOf(failure);
        IncompleteRuntimeException.throwIfCauseOf(failure);
        if (record(failure.toString())) {
            environment.publish(new Event.PlanFailed(site, failure));
        }
    }

    private synchronized boolean record(String text) {
        count++;
        lastNanos = environment.clock().nanoTime();
        boolean isNew = !text.equals(reported);
        reported = text;
        return isNew;
    }

    boolean isRetryDue() {
        return count <= IMMEDIATE_RETRIES || environment.clock().nanoTime() - lastNanos >= INTERVAL_NANOS;
    }
}
