package dev.reknit.runtime.metrics;

import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The {@code ft.atomic.*} meters of a method. Nested calls are not counted.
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
     * Creates and registers the meters of a method.
     *
     * @param method the full name of its class, a dot, and its name
     * @param nanoTime the clock that times calls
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

    /** Returns the sampling weight of the next call; 0 if it is not timed. */
    public int pick() {
        return sampling == null || !set.countsSuccesses() ? 0 : sampling.pick();
    }

    /**
     * Counts a call whose changes are durable.
     *
     * @param changed the number of durable objects that it changed
     */
    public void committed(int changed) {
        committed.increment();
        if (changed > 0) {
            objects.add(changed);
        }
    }

    /** Records the duration of a call, with its sampling weight. */
    public void took(long nanos, int timedFor) {
        duration.record(nanos, timedFor);
    }

    /** Counts a call that was rolled back. */
    public void rolledBack() {
        rolledBack.increment();
    }

    /** Counts a call whose outcome only the next process can determine. */
    public void inDoubt() {
        inDoubt.increment();
    }

    /** Records a successful wait for an object's lock. */
    public void waited(long nanos) {
        obtained.increment();
        waiting.record(nanos);
    }

    /** Records a wait for an object's lock that timed out. */
    public void timedOut(long nanos) {
        timedOut.increment();
        waiting.record(nanos);
    }

    /** Counts a detected deadlock. */
    public void deadlock() {
        deadlock.increment();
    }

    /** Returns the number of committed calls. */
    public long committed() {
        return committed.value();
    }

    /** Returns the number of calls that were rolled back. */
    public long rolledBackCalls() {
        return rolledBack.value();
    }

    /** Returns the number of calls in doubt. */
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

    /** Returns the number of waits that timed out. */
    public long timeouts() {
        return timedOut.value();
    }

    /** Returns the number of deadlocks. */
    public long deadlocks() {
        return deadlock.value();
    }
}
