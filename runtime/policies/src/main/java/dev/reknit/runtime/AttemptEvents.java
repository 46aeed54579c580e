package dev.reknit.runtime;

import dev.reknit.runtime.event.Event.AttemptBegan;
import dev.reknit.runtime.event.Event.AttemptEnded;

/** Publishes the start and the end of each attempt of one {@link Run}. Used by one thread at a time. */
final class AttemptEvents {
    private final Run run;

    /** The number of the latest attempt, from 1. */
    private int attempt;

    private long sinceNanos;
    private boolean running;

    AttemptEvents(Run run) {
        this.run = run;
    }

    void began() {
        attempt++;
        sinceNanos = run.environment().clock().nanoTime();
        running = true;
        run.publish(new AttemptBegan(run.method().site(), attempt));
    }

    /** Publishes the run's outcome as that of the running attempt. Does nothing if no attempt is running. */
    void ended() {
        boolean wasRunning = running;
        running = false;
        if (wasRunning && run.environment().isFollowed()) {
            CallTrace trace = run.trace();
            if (trace != null) {
                trace.attemptEnded(sinceNanos, run.failure());
            }
            long nanos = run.environment().clock().nanoTime() - sinceNanos;
            run.publish(new AttemptEnded(run.method().site(), attempt, nanos, run.failure()));
        }
    }
}
