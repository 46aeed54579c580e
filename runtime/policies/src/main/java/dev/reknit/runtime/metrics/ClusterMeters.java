package dev.reknit.runtime.metrics;

import java.util.function.ToLongFunction;

/**
 * The {@code ft.cluster.*} meters of a cluster member. The member must keep a reference to this object for as long as
 * it runs.
 *
 * @hidden Internal; not part of the API.
 */
public record ClusterMeters(
        MeterSet set,
        Counter answered,
        Counter refused,
        Counter unknown,
        Counter elections,
        Counter installs,
        Counter outages,
        Counter repairs) {
    /** The gauges. */
    public enum Reading {
        QUORUM,
        LEADER,
        TERM,
        LAG,
        REACHABLE,
        UNREACHABLE,
        STOPPED,
        HEALTHY,
        READY
    }

    /** Creates and registers the meters for the store with the given name. */
    public static ClusterMeters of(Metrics metrics, String store, ToLongFunction<Reading> now) {
        MeterSet set = new MeterSet(metrics, store);
        set.gauge(Catalogue.CLUSTER_HEALTHY, () -> now.applyAsLong(Reading.HEALTHY));
        set.gauge(Catalogue.CLUSTER_READY, () -> now.applyAsLong(Reading.READY));
        set.gauge(Catalogue.CLUSTER_QUORUM, () -> now.applyAsLong(Reading.QUORUM));
        set.gauge(Catalogue.CLUSTER_LEADER, () -> now.applyAsLong(Reading.LEADER));
        set.gauge(Catalogue.CLUSTER_TERM, () -> now.applyAsLong(Reading.TERM));
        set.gauge(Catalogue.CLUSTER_LAG, () -> now.applyAsLong(Reading.LAG));
        set.gauge(Catalogue.CLUSTER_MEMBERS, () -> now.applyAsLong(Reading.REACHABLE), "reachable");
        set.gauge(Catalogue.CLUSTER_MEMBERS, () -> now.applyAsLong(Reading.UNREACHABLE), "unreachable");
        set.gauge(Catalogue.CLUSTER_STOPPED, () -> now.applyAsLong(Reading.STOPPED));
        metrics.show(set);
        return new ClusterMeters(
                set,
                set.counter(Catalogue.CLUSTER_CALLS, "answered"),
                set.counter(Catalogue.CLUSTER_CALLS, "refused"),
                set.counter(Catalogue.CLUSTER_CALLS, "unknown"),
                set.counter(Catalogue.CLUSTER_ELECTIONS),
                set.counter(Catalogue.CLUSTER_INSTALLS),
                set.counter(Catalogue.CLUSTER_OUTAGES),
                set.counter(Catalogue.CLUSTER_REPAIRS));
    }
}
