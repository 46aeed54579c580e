package dev.reknit.testkit;

import dev.reknit.runtime.time.Clock;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** Tracks the threads that are blocked by an injected hang, so that they can be released when the test ends. */
final class Hanging {
    static final int LONGEST_DAYS = 1000;

    /** Guarded by this. */
    private final Set<Thread> threads = new HashSet<>();

    private boolean ended;

    /** Blocks the current thread, unless the test has ended. */
    void hang(Clock clock, Object where) throws InterruptedException {
        begin();
        try {
            clock.sleep(TimeUnit.DAYS.toNanos(LONGEST_DAYS));
        } finally {
            end(Thread.currentThread());
        }
        throw new AssertionError(where + " has hung for " + LONGEST_DAYS
                + " days, without being interrupted: give it a timeout, or use @ReknitTest(manual = true)");
    }

    private synchronized void begin() throws InterruptedException {
        if (ended) {
            throw new InterruptedException("the test has ended");
        }
        threads.add(Thread.currentThread());
    }

    private synchronized void end(Thread thread) {
        threads.remove(thread);
        notifyAll();
    }

    /** Interrupts the hanging threads, and waits until they have resumed. */
    synchronized void end() {
        ended = true;
        threads.forEach(Thread::interrupt);
        boolean interrupted = false;
        while (!threads.isEmpty()) {
            try {
                wait();
            } catch (InterruptedException later) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
