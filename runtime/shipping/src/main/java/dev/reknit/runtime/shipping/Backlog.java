package dev.reknit.runtime.shipping;

import dev.reknit.runtime.time.Clock;
import java.util.concurrent.atomic.AtomicLong;

/** Tracks the replication lag of a site. Thread-safe, with a single shipping thread. */
final class Backlog {
    private static final long NOTHING = Long.MAX_VALUE;

    private final Clock clock;
    private final long origin;

    /**
     * The time at which the oldest record that is not yet part of a shipment became durable. {@link #underWaySince} is
     * the corresponding time for the records of the running shipment.
     */
    private final AtomicLong waitingSince = new AtomicLong(NOTHING);

    private volatile long underWaySince = NOTHING;
    private volatile long shipped;

    Backlog(Clock clock) {
        this.clock = clock;
        origin = clock.nanoTime();
    }

    /** Notes that a record is durable on the primary. */
    void add(long position) {
        if (position > shipped && waitingSince.get() == NOTHING) {
            waitingSince.compareAndSet(NOTHING, now());
        }
    }

    /** Records that a shipment of all currently durable records is about to begin. */
    void depart() {
        long since = waitingSince.get();
        underWaySince = Math.min(underWaySince, since);
        waitingSince.compareAndSet(since, NOTHING);
    }

    void arrive(long position) {
        shipped = position;
        underWaySince = NOTHING;
    }

    long shipped() {
        return shipped;
    }

    /** Returns the age of the oldest record that the site lacks; 0 if it has all. */
    long lagNanos() {
        long since = Math.min(waitingSince.get(), underWaySince);
        return since == NOTHING ? 0 : now() - since;
    }

    private long now() {
        return clock.nanoTime() - origin;
    }
}
