package dev.reknit.runtime.bulkhead;

import dev.reknit.runtime.Admission;
import dev.reknit.runtime.Layer;
import dev.reknit.runtime.Run;
import dev.reknit.runtime.internal.UnfinishedWork;
import dev.reknit.runtime.metrics.BulkheadMeters;
import dev.reknit.runtime.time.Clock;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Acquires and releases a permit for each attempt of one call. */
final class BulkheadLayer implements Layer {
    private static final long NOTHING = Admission.QUIET;

    private final BulkheadPolicy policy;
    private final Permits permits;
    private final Run run;

    /** Runs after each permit is released. */
    private final Runnable released;

    /** The ticket of the attempt's permit; {@link #NOTHING} if it has none. */
    private long ticket;

    /** The attempt's entry in the queue, which also holds the permit once it is granted; null if it was not queued. */
    private @Nullable QueuedCall queued;

    /** When the attempt got its permit. */
    private long sinceNanos;

    /** When the attempt began to wait for a permit. */
    private long waitsSinceNanos;

    /** The work of the attempt that has the permit. */
    private UnfinishedWork work = new UnfinishedWork();

    BulkheadLayer(BulkheadPolicy policy, Permits permits, Run run, long ticket, Runnable released) {
        this.released = released;
        this.permits = permits;
        this.policy = policy;
        this.run = run;
        this.ticket = ticket == Admission.NOT_ENTERED || ticket == Admission.LEFT ? NOTHING : ticket;
        if (this.ticket != NOTHING) {
            run.unfinishedWork(work);
            accepted(0);
        }
    }

    @Override
    public @Nullable CompletionStage<?> before() {
        UnfinishedWork.endCollected();
        work = new UnfinishedWork();
        run.unfinishedWork(work);
        waitsSinceNanos = now();
        int cell = permits.take();
        if (cell == StripedPermits.NONE && policy.queues()) {
            queued = policy.queue(permits);
            return queued;
        }
        ticket = permits.ticket(cell == StripedPermits.NONE ? policy.park(permits) : cell);
        accepted(now() - waitsSinceNanos);
        return null;
    }

    @Override
    public long after() {
        release();
        return PASS;
    }

    /** Releases the permit of the attempt as soon as its work has ended; returns false if the attempt has no permit. */
    boolean release() {
        long held = handOver();
        if (held != NOTHING) {
            releasing(held, run.failure() != null).run();
        }
        return held != NOTHING;
    }

    @Override
    public boolean holdsPermit() {
        return true;
    }

    @Override
    public @Nullable Runnable abandoned() {
        long held = handOver();
        return held == NOTHING ? null : releasing(held, false);
    }

    private void accepted(long waitedNanos) {
        sinceNanos = now();
        policy.meters().accepted(waitedNanos, run.timedFor());
    }

    /** Returns the action that releases a permit as soon as the work that holds the permit has ended. */
    private Runnable releasing(long held, boolean failed) {
        UnfinishedWork unfinished = work;
        // Use a record, because a lambda would keep the run, and through the run the stage, from being
        // garbage-collected.
        Release release = new Release(
                permits,
                held,
                failed,
                policy.meters(),
                run.environment().clock(),
                sinceNanos,
                run.timedFor(),
                released);
        return () -> {
            permits.linger(1);
            unfinished.whenEnded(release);
        };
    }

    private record Release(
            Permits permits,
            long ticket,
            boolean failed,
            BulkheadMeters meters,
            Clock clock,
            long sinceNanos,
            int timedFor,
            Runnable released)
            implements Runnable {
        @Override
        public void run() {
            permits.release(ticket, failed);
            permits.linger(-1);
            meters.ended(clock.nanoTime() - sinceNanos, timedFor);
            released.run();
        }
    }

    private long now() {
        return run.environment().clock().nanoTime();
    }

    private long handOver() {
        long held = queued == null ? ticket : granted(queued);
        ticket = NOTHING;
        queued = null;
        run.unfinishedWork(null);
        return held;
    }

    /**
     * Returns the ticket of a queued attempt. If the attempt is still waiting, removes it from the queue and returns
     * {@link #NOTHING}.
     */
    private long granted(QueuedCall call) {
        if (call.leave()) {
            return NOTHING;
        }
        // Count the attempt as accepted now. This is later than the grant of the permit, but still before the call
        // ends.
        accepted(call.grantedNanos() - waitsSinceNanos);
        sinceNanos = call.grantedNanos();
        return call.ticket();
    }
}
