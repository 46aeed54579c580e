package dev.reknit.workflow;

import dev.reknit.runtime.time.Clock;
import dev.reknit.runtime.time.SystemTime;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicLong;

/** Real time, with a wall clock that a test can set forward and back. */
final class ShiftedClock implements Clock {
    private final AtomicLong aheadMillis = new AtomicLong();

    void shift(Duration by) {
        aheadMillis.addAndGet(by.toMillis());
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public Instant instant() {
        return Instant.now().plusMillis(aheadMillis.get());
    }

    @Override
    public void sleep(long nanos) throws InterruptedException {
        SystemTime.INSTANCE.sleep(nanos);
    }
}
