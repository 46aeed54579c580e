package dev.reknit.runtime.metrics;

/**
 * The metrics {@code ft.redundant.*}.
 *
 * @hidden Internal; not part of the API.
 */
public final class RedundantMeters {
    private final Counter failovers;
    private final Counter primary;
    private final Counter alternate;
    private final Counter failed;

    /** The meters of a method. */
    public RedundantMeters(MeterSet set) {
        failovers = set.counter(Catalogue.FAILOVERS);
        primary = set.counter(Catalogue.REDUNDANT_CALLS, "primary");
        alternate = set.counter(Catalogue.REDUNDANT_CALLS, "alternate");
        failed = set.counter(Catalogue.REDUNDANT_CALLS, "failed");
    }

    /** Returns the counter of attempts that the first instance answered. */
    public Counter primary() {
        return primary;
    }

    /** Counts a failover. */
    public void failover() {
        failovers.increment();
    }

    /**
     * Counts an attempt, including its failovers.
     *
     * @param success whether any instance answered
     * @param first whether the last instance that was tried is the first one
     */
    public void ended(boolean success, boolean first) {
        (!success ? failed : first ? primary : alternate).increment();
    }
}
