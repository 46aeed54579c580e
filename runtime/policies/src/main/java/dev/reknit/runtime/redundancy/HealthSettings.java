package dev.reknit.runtime.redundancy;

import dev.reknit.Redundant;
import dev.reknit.runtime.time.Nanos;

/**
 * The validated settings for ejecting instances. Durations are capped at 292 years, the range of a {@code long} in
 * nanoseconds.
 *
 * @param ejectAfter the number of consecutive failures; 0 for never
 * @param ejectionNanos the duration of the first ejection
 * @param maxEjectionNanos the longest duration of an ejection
 * @param maxEjectedPercent the share of the group that may be ejected at once
 * @param panicPercent the share of the group that must be in use; below it, ejections are ignored
 */
record HealthSettings(
        int ejectAfter, long ejectionNanos, long maxEjectionNanos, int maxEjectedPercent, int panicPercent) {

    static HealthSettings of(Redundant redundant) {
        return new HealthSettings(
                redundant.ejectAfter(),
                Nanos.of(redundant.ejectionTime(), redundant.ejectionTimeUnit()),
                Nanos.of(redundant.maxEjectionTime(), redundant.ejectionTimeUnit()),
                redundant.maxEjectedPercent(),
                redundant.panicPercent());
    }

    /** Returns the duration of the n-th consecutive ejection. */
    long ejectionNanos(int n) {
        return ejectionNanos > maxEjectionNanos / n ? maxEjectionNanos : ejectionNanos * n;
    }

    /** How many instances of a group may be ejected at once. */
    int share(int groupSize) {
        return (int) ((long) groupSize * maxEjectedPercent / 100);
    }

    /** Returns whether so few instances of a group are in use that the ejected instances must receive calls too. */
    boolean panics(int inUse, int groupSize) {
        return 100L * inUse < (long) panicPercent * groupSize;
    }
}
