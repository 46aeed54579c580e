package dev.reknit.runtime.store;

import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Threads that wait for records to be safe. Each parks by itself, so that waking many makes none of them wait for a lock. A waiter
 * is put on the stack before the thread looks whether its record is safe, and records are made safe before the stack is looked at;
 * both are volatile, so one of the two sees the other.
 */
final class Waiters {
    /** How often a thread that was woken ahead looks before it parks again: for some 10 µs. */
    private static final int LOOKS = Runtime.getRuntime().availableProcessors() == 1 ? 0 : 300;

    private final AtomicReference<@Nullable Waiter> newest = new AtomicReference<>();
    private final BooleanSupplier outage;
    private volatile long safe;
    private volatile long soon;
    private volatile boolean ended;

    private static final class Waiter {
        private final Thread thread = Thread.currentThread();
        private final long sequence;
        private @Nullable Waiter older;

        Waiter(long sequence) {
            this.sequence = sequence;
        }
    }

    Waiters(long safe, BooleanSupplier outage) {
        this.outage = outage;
        this.safe = safe;
    }

    long safe() {
        return safe;
    }

    /**
     * Waits until a record is safe, none will be, or an outage is reported.
     * An interrupt does not end it; it is kept for the caller.
     *
     * @return whether it is safe
     */
    boolean await(long sequence) {
        if (safe < sequence && !ended && !outage.getAsBoolean()) {
            push(new Waiter(sequence));
            boolean interrupted = false;
            while (safe < sequence && !ended && !outage.getAsBoolean()) {
                LockSupport.park(this);
                interrupted |= Thread.interrupted();
                for (int i = 0; i < LOOKS && safe < sequence && soon >= sequence; i++) {
                    Thread.onSpinWait();
                }
            }
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
        return safe >= sequence;
    }

    private void push(Waiter waiter) {
        do {
            waiter.older = newest.get();
        } while (!newest.compareAndSet(waiter.older, waiter));
    }

    /** Records are about to be safe. A thread takes longer to wake than that, so one that waits alone is woken ahead. */
    void soonUpTo(long sequence) {
        Waiter waiter = newest.get();
        if (LOOKS > 0 && waiter != null && waiter.older == null && waiter.sequence <= sequence) {
            soon = sequence;
            LockSupport.unpark(waiter.thread);
        }
    }

    /** Wakes those whose record is safe now. */
    void safeUpTo(long sequence) {
        safe = sequence;
        wake();
    }

    /** Wakes all; no further record will be safe. */
    void end() {
        ended = true;
        wake();
    }

    boolean isEnded() {
        return ended;
    }

    /** Makes the waiters check for an outage. A concurrent wake can hide some, so this is called repeatedly. */
    void wakeForOutage() {
        for (Waiter each = newest.get(); each != null; each = each.older) {
            LockSupport.unpark(each.thread);
        }
    }

    private void wake() {
        Waiter waiter = newest.getAndSet(null);
        while (waiter != null) {
            Waiter older = waiter.older;
            if (ended || waiter.sequence <= safe) {
                LockSupport.unpark(waiter.thread);
            } else {
                push(waiter);
            }
            waiter = older;
        }
    }
}
