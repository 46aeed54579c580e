package dev.reknit.runtime.metrics;

import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * What {@code ft.atomic.*} counts and measures of a method. A call that is part of another one is not counted.
 *
 * @hidden Internal; not part of the API.
 */
public final class AtomicMeters {
    private final MeterSet set;
    private final Counter committed;
    private final Counter rolledBack;
    private final Counter inDoubt;
    private final Counter objects;
    private final Histogram duration;
    private final Counter obtained;
    private final Counter timedOut;
    private final Counter deadlock;
    private final Histogram waiting;
    private final @Nullable Sampling sampling;

    /**
     * The meters of a method; they can be read from now on.
     *
     * @param method the full name of its class, a dot, and its name
     * @param nanoTime the clock that calls are timed by
     */
    public AtomicMeters(Metrics metrics, String method, LongSupplier nanoTime) {
        set = new MeterSet(metrics, method);
        committed = set.counter(Catalogue.ATOMIC_CALLS, "committed");
        rolledBack = set.counter(Catalogue.ATOMIC_CALLS, "rolledBack");
        inDoubt = set.counter(Catalogue.ATOMIC_CALLS, "inDoubt");
        objects = set.counter(Catalogue.ATOMIC_OBJECTS);
        duration = set.histogram(Catalogue.ATOMIC_DURATION);
        obtained = set.counter(Catalogue.ATOMIC_WAITS, "obtained");
        timedOut = set.counter(Catalogue.ATOMIC_WAITS, "timedOut");
        deadlock = set.counter(Catalogue.ATOMIC_WAITS, "deadlock");
        waiting = set.histogram(Catalogue.ATOMIC_WAITING_DURATION);
        sampling = set.sampling(nanoTime);
        metrics.show(set);
    }

    /** For how many calls the next one is to be timed; 0 if it is not. */
    public int pick() {
        return sampling == null || !set.countsSuccesses() ? 0 : sampling.pick();
    }

    /**
     * All that a call has changed is safe.
     *
     * @param changed how many durable objects
     */
    public void committed(int changed) {
        committed.increment();
        if (changed > 0) {
            objects.add(changed);
        }
    }

    /** A call took so long. */
    public void took(long nanos, int timedFor) {
        duration.record(nanos, timedFor);
    }

    /** A call has changed nothing. */
    public void rolledBack() {
        rolledBack.increment();
    }

    /** Whether the changes of a call are kept is known only in the next process. */
    public void inDoubt() {
        inDoubt.increment();
    }

    /** A call got an object that it had waited for. */
    public void waited(long nanos) {
        obtained.increment();
        waiting.record(nanos);
    }

    /** A call has waited for an object for too long. */
    public void timedOut(long nanos) {
        timedOut.increment();
        waiting.record(nanos);
    }

    /** A call would have waited for an object for ever. */
    public void deadlock() {
        deadlock.increment();
    }

    /** How many calls were kept. */
    public long committed() {
        return committed.value();
    }

    /** How many calls have changed nothing. */
    public long rolledBackCalls() {
        return rolledBack.value();
    }

    /** How many are in doubt. */
    public long inDoubtCalls() {
        return inDoubt.value();
    }

    /** How many objects were changed. */
    public long objects() {
        return objects.value();
    }

    /** How often a call had to wait for an object. */
    public long waits() {
        return obtained.value() + timedOut.value() + deadlock.value();
    }

    /** How often it waited for too long. */
    public long timeouts() {
        return timedOut.value();
    }

    /** How often calls waited for each other in a circle. */
    public long deadlocks() {
        return deadlock.value();
    }
}
