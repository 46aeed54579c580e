package dev.reknit.runtime.store;

import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The threads that wait for records to become durable. Each parks individually, so that waking many of them causes no
 * lock contention.
 *
 * <p>No wake-up is lost: a waiter pushes itself on the stack before it reads the durable position, and the writer
 * advances that position before it reads the stack. Both are volatile, so at least one side sees the other.
 */
final class Waiters {
    /** How often a thread that was woken early spins before it parks again: about 10 µs. */
    private static final int SPINS = Runtime.getRuntime().availableProcessors() == 1 ? 0 : 300;

    private final AtomicReference<@Nullable Waiter> newest = new AtomicReference<>();
    private final BooleanSupplier outage;

    /** The sequence number up to which records are durable. */
    private volatile long safe;

    /** The sequence number up to which records are about to become durable; see {@link #soonUpTo}. */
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
     * Waits until a record is durable, the journal has ended, or an outage is reported. Uninterruptible; the interrupt
     * status is preserved.
     *
     * @return whether the record is durable
     */
    boolean await(long sequence) {
        if (safe < sequence && !ended && !outage.getAsBoolean()) {
            push(new Waiter(sequence));
            boolean interrupted = false;
            while (safe < sequence && !ended && !outage.getAsBoolean()) {
                LockSupport.park(this);
                interrupted |= Thread.interrupted();
                for (int i = 0; i < SPINS && safe < sequence && soon >= sequence; i++) {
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

    /**
     * Announces that records are about to become durable. Waking a thread takes longer than the writer's remaining
     * work, so if only one thread is waiting, it is woken now.
     */
    void soonUpTo(long sequence) {
        Waiter waiter = newest.get();
        if (SPINS > 0 && waiter != null && waiter.older == null && waiter.sequence <= sequence) {
            soon = sequence;
            LockSupport.unpark(waiter.thread);
        }
    }

    /** Advances the durable position, and wakes the waiters up to it. */
    void durableUpTo(long sequence) {
        safe = sequence;
        wake();
    }

    /** Wakes all waiters. No further record will become durable. */
    void end() {
        ended = true;
        wake();
    }

    boolean isEnded() {
        return ended;
    }

    /**
     * Wakes the waiters so that they check for an outage. A concurrent wake-up can hide some waiters from this method,
     * so it is called repeatedly.
     */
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
