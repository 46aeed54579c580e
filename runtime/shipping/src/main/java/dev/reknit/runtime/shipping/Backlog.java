package dev.reknit.runtime.shipping;

import dev.reknit.runtime.time.Clock;
import java.util.concurrent.atomic.AtomicLong;

/** What the site lacks, and since when. Safe for use by several threads, of which one ships. */
final class Backlog {
    private static final long NOTHING = Long.MAX_VALUE;

    private final Clock clock;
    private final long origin;

    /** When the first record became safe that is in no shipment yet, and the first of those that are under way. */
    private final AtomicLong waitingSince = new AtomicLong(NOTHING);

    private volatile long underWaySince = NOTHING;
    private volatile long shipped;

    Backlog(Clock clock) {
        this.clock = clock;
        origin = clock.nanoTime();
    }

    /** A record is safe at the first place. */
    void add(long position) {
        if (position > shipped && waitingSince.get() == NOTHING) {
            waitingSince.compareAndSet(NOTHING, now());
        }
    }

    /** A shipment is about to take all that is safe. */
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

    /** The age of the oldest record that the site lacks; 0 if it has all. */
    long lagNanos() {
        long since = Math.min(waitingSince.get(), underWaySince);
        return since == NOTHING ? 0 : now() - since;
    }

    private long now() {
        return clock.nanoTime() - origin;
    }
}
