package dev.reknit.runtime.metrics;

import dev.reknit.runtime.metrics.MeterType.Kind;
import dev.reknit.runtime.metrics.MeterType.Unit;
import java.util.List;

/**
 * All meter types of the runtime. The types up to {@link #BULKHEAD_WAITING_DURATION} take their names, tags and units
 * from MicroProfile Fault Tolerance 4.1, chapter "Integration with MicroProfile Metrics".
 *
 * @hidden Internal; not part of the API.
 */
public final class Catalogue {
    /** {@code ft.invocations.total}. */
    public static final MeterType INVOCATIONS =
            counter(InvocationMeters.CALLS, "Calls of the method", "method", "result", "fallback");

    /** {@code ft.retry.calls.total}. */
    public static final MeterType RETRY_CALLS = counter(
            RetryMeters.CALLS,
            "Calls by whether they were retried and why no other retry followed",
            "method",
            "retried",
            "retryResult");

    /** {@code ft.retry.retries.total}. */
    public static final MeterType RETRIES = counter(RetryMeters.RETRIES, "Retries made", "method");

    /** {@code ft.timeout.calls.total}. */
    public static final MeterType TIMEOUT_CALLS =
            counter("ft.timeout.calls.total", "Attempts by whether they timed out", "method", "timedOut");

    /** {@code ft.timeout.executionDuration}. */
    public static final MeterType TIMEOUT_DURATION =
            histogram("ft.timeout.executionDuration", "How long attempts took, up to their timeout", "method");

    /** {@code ft.circuitbreaker.calls.total}. */
    public static final MeterType BREAKER_CALLS =
            counter(BreakerMeters.CALLS, "Attempts by circuit breaker result", "method", "circuitBreakerResult");

    /** {@code ft.circuitbreaker.state.total}. */
    public static final MeterType BREAKER_STATE = new MeterType(
            "ft.circuitbreaker.state.total",
            Kind.GAUGE,
            Unit.NANOSECONDS,
            List.of("method", "state"),
            "Time that the circuit breaker has spent in the state");

    /** {@code ft.circuitbreaker.state.current}. */
    public static final MeterType BREAKER_CURRENT = gauge(
            "ft.circuitbreaker.state.current", "1 for the state that the circuit breaker has now", "method", "state");

    /** {@code ft.circuitbreaker.opened.total}. */
    public static final MeterType BREAKER_OPENED =
            counter(BreakerMeters.OPENED, "Times that the circuit breaker went from closed to open", "method");

    /** {@code ft.bulkhead.calls.total}. */
    public static final MeterType BULKHEAD_CALLS = counter(
            "ft.bulkhead.calls.total", "Attempts by whether the bulkhead accepted them", "method", "bulkheadResult");

    /** {@code ft.bulkhead.executionsRunning}. */
    public static final MeterType BULKHEAD_RUNNING =
            gauge("ft.bulkhead.executionsRunning", "Running attempts", "method");

    /** {@code ft.bulkhead.executionsWaiting}. */
    public static final MeterType BULKHEAD_WAITING =
            gauge("ft.bulkhead.executionsWaiting", "Queued attempts", "method");

    /** {@code ft.bulkhead.runningDuration}. */
    public static final MeterType BULKHEAD_RUNNING_DURATION =
            histogram("ft.bulkhead.runningDuration", "How long attempts ran", "method");

    /** {@code ft.bulkhead.waitingDuration}. */
    public static final MeterType BULKHEAD_WAITING_DURATION =
            histogram("ft.bulkhead.waitingDuration", "How long attempts waited in the queue", "method");

    /** {@code ft.ratelimit.calls.total}. */
    public static final MeterType RATE_LIMIT_CALLS = counter(
            "ft.ratelimit.calls.total",
            "Attempts by whether the rate limit permitted them",
            "method",
            "rateLimitResult");

    /** {@code ft.retry.paused.total}. */
    public static final MeterType RETRIES_PAUSED =
            counter(RetryMeters.PAUSED, "Retries not made because such retries almost never succeed", "method");

    /** {@code ft.hedge.calls.total}. */
    public static final MeterType HEDGE_CALLS =
            counter("ft.hedge.calls.total", "Attempts by whether they were hedged", "method", "hedged");

    /** {@code ft.hedge.wins.total}. */
    public static final MeterType HEDGE_WINS =
            counter("ft.hedge.wins.total", "Hedged attempts by which of the two answered first", "method", "winner");

    /** {@code ft.budget.requests.total}. */
    public static final MeterType BUDGET_REQUESTS = counter(
            "ft.budget.requests.total",
            "Retries and hedges by whether the budget allowed them",
            "budget",
            "budgetResult");

    /** {@code ft.redundant.failovers.total}. */
    public static final MeterType FAILOVERS =
            counter("ft.redundant.failovers.total", "Failures after which another instance was tried", "method");

    /** {@code ft.redundant.calls.total}. */
    public static final MeterType REDUNDANT_CALLS = counter(
            "ft.redundant.calls.total", "Attempts by which instance supplied the result", "method", "redundantResult");

    /** {@code ft.redundant.instances}. */
    public static final MeterType INSTANCES =
            gauge("ft.redundant.instances", "Instances by whether they are in service", "method", "state");

    /** {@code ft.redundant.faults.total}. */
    public static final MeterType FAULTS =
            counter("ft.redundant.faults.total", "Failed calls of an instance, by kind of failure", "method", "fault");

    /** {@code ft.redundant.member.calls.total}. */
    public static final MeterType MEMBER_CALLS = counter(
            "ft.redundant.member.calls.total", "Calls of a member by outcome", "method", "member", "memberResult");

    /** {@code ft.redundant.member.duration}. */
    public static final MeterType MEMBER_DURATION =
            histogram("ft.redundant.member.duration", "How long the calls of a member took", "method", "member");

    /** {@code ft.redundant.failover.duration}. */
    public static final MeterType FAILOVER_DURATION =
            histogram("ft.redundant.failover.duration", "Time to fail over to another replica", "method");

    /** {@code ft.reliability.changes}. */
    public static final MeterType RELIABILITY_CHANGES = gauge(
            "ft.reliability.changes", "Times that a method, pool or instance went down or came up", "method", "state");

    /** {@code ft.reliability.time}. */
    public static final MeterType RELIABILITY_TIME = new MeterType(
            "ft.reliability.time",
            Kind.GAUGE,
            Unit.NANOSECONDS,
            List.of("method", "state"),
            "Time that a method, pool or instance was down or up");

    /** {@code ft.lock.calls.total}. */
    public static final MeterType LOCK_CALLS =
            counter("ft.lock.calls.total", "Attempts by whether they got the lock", "method", "lockResult");

    /** {@code ft.lock.waitingDuration}. */
    public static final MeterType LOCK_WAITING_DURATION =
            histogram("ft.lock.waitingDuration", "Time that attempts waited to acquire the lock", "method");

    /** {@code ft.leader.current}. */
    public static final MeterType LEADER = gauge("ft.leader.current", "1 while this process is the leader", "method");

    /** {@code ft.store.ended}. */
    public static final MeterType STORE_ENDED =
            gauge("ft.store.ended", "1 if the store has failed and rejects writes", "store");

    /** {@code ft.store.objects}. */
    public static final MeterType STORE_OBJECTS = gauge("ft.store.objects", "Live durable objects", "store");

    /** {@code ft.store.unavailable}. */
    public static final MeterType STORE_UNAVAILABLE =
            gauge("ft.store.unavailable", "1 while calls are rejected because the database is unavailable", "store");

    /** {@code ft.store.unsaved}. */
    public static final MeterType STORE_UNSAVED =
            gauge("ft.store.unsaved", "Calls that changed an object since its last checkpoint", "store");

    /** {@code ft.store.checkpoints.total}. */
    public static final MeterType STORE_CHECKPOINTS =
            counter("ft.store.checkpoints.total", "Checkpoints by whether they were written", "store", "result");

    /** {@code ft.store.checkpoint.pause}. */
    public static final MeterType STORE_PAUSE =
            histogram("ft.store.checkpoint.pause", "How long calls on an object waited for its checkpoint", "store");

    /** {@code ft.store.recovery.duration}. */
    public static final MeterType STORE_RECOVERY =
            histogram("ft.store.recovery.duration", "How long it took to recover an object", "store");

    /** {@code ft.backup.runs.total}. */
    public static final MeterType BACKUP_RUNS =
            counter("ft.backup.runs.total", "Backups by whether they were written", "store", "result");

    /** {@code ft.backup.duration}. */
    public static final MeterType BACKUP_DURATION = histogram("ft.backup.duration", "How long a backup took", "store");

    /** {@code ft.backup.stored.total}. */
    public static final MeterType BACKUP_STORED =
            counter("ft.backup.stored.total", "Bytes by which the backups grew", "store");

    /** {@code ft.backup.age}. */
    public static final MeterType BACKUP_AGE =
            gauge("ft.backup.age", "Seconds since the newest backup, or since the start if none is known", "store");

    /** {@code ft.backup.offsite.age}. */
    public static final MeterType BACKUP_OFFSITE_AGE = gauge(
            "ft.backup.offsite.age",
            "Seconds since the newest complete backup at the remote site, or since the start if none is known",
            "store");

    /** {@code ft.store.ship.lag}. */
    public static final MeterType SHIP_LAG = new MeterType(
            "ft.store.ship.lag",
            Kind.GAUGE,
            Unit.NANOSECONDS,
            List.of("store"),
            "Age of the oldest record not yet shipped to the standby site");

    /** {@code ft.store.ship.behind}. */
    public static final MeterType SHIP_BEHIND =
            gauge("ft.store.ship.behind", "Journal records not yet shipped to the standby site", "store");

    /** {@code ft.quorum.member.up}. */
    public static final MeterType QUORUM_MEMBER_UP =
            gauge("ft.quorum.member.up", "0 while a quorum member is unavailable", "member");

    /** {@code ft.atomic.calls.total}. */
    public static final MeterType ATOMIC_CALLS =
            counter("ft.atomic.calls.total", "Atomic calls by outcome", "method", "atomicResult");

    /** {@code ft.atomic.objects.total}. */
    public static final MeterType ATOMIC_OBJECTS =
            counter("ft.atomic.objects.total", "Durable objects that atomic calls have changed", "method");

    /** {@code ft.atomic.executionDuration}. */
    public static final MeterType ATOMIC_DURATION =
            histogram("ft.atomic.executionDuration", "Time until atomic calls were durable", "method");

    /** {@code ft.atomic.waits.total}. */
    public static final MeterType ATOMIC_WAITS =
            counter("ft.atomic.waits.total", "Waits for object locks, by outcome", "method", "waitResult");

    /** {@code ft.atomic.waitingDuration}. */
    public static final MeterType ATOMIC_WAITING_DURATION =
            histogram("ft.atomic.waitingDuration", "How long atomic calls waited for an object", "method");

    /** {@code ft.atomic.recovered.total}. */
    public static final MeterType ATOMIC_RECOVERED = counter(
            "ft.atomic.recovered.total",
            "In-doubt transactions between stores that were resolved after a crash, by outcome",
            "store",
            "recoveredResult");

    /** {@code ft.cluster.healthy}. */
    public static final MeterType CLUSTER_HEALTHY =
            gauge("ft.cluster.healthy", "1 while this member applies log entries", "store");

    /** {@code ft.cluster.ready}. */
    public static final MeterType CLUSTER_READY =
            gauge("ft.cluster.ready", "1 while this member has caught up and can serve calls", "store");

    /** {@code ft.cluster.quorum}. */
    public static final MeterType CLUSTER_QUORUM =
            gauge("ft.cluster.quorum", "1 while this member has a leader and reaches a majority", "store");

    /** {@code ft.cluster.leader}. */
    public static final MeterType CLUSTER_LEADER = gauge("ft.cluster.leader", "1 while this member leads", "store");

    /** {@code ft.cluster.term}. */
    public static final MeterType CLUSTER_TERM = gauge("ft.cluster.term", "Current Raft term", "store");

    /** {@code ft.cluster.lag}. */
    public static final MeterType CLUSTER_LAG =
            gauge("ft.cluster.lag", "Entries by which this member lags behind the most advanced one", "store");

    /** {@code ft.cluster.members}. */
    public static final MeterType CLUSTER_MEMBERS =
            gauge("ft.cluster.members", "Members by whether this one reaches them", "store", "state");

    /** {@code ft.cluster.stopped}. */
    public static final MeterType CLUSTER_STOPPED =
            gauge("ft.cluster.stopped", "Objects that are stopped on this member", "store");

    /** {@code ft.cluster.calls.total}. */
    public static final MeterType CLUSTER_CALLS =
            counter("ft.cluster.calls.total", "Journaled calls of this member by outcome", "store", "clusterResult");

    /** {@code ft.cluster.elections.total}. */
    public static final MeterType CLUSTER_ELECTIONS =
            counter("ft.cluster.elections.total", "Times that this member learned of a new leader", "store");

    /** {@code ft.cluster.installs.total}. */
    public static final MeterType CLUSTER_INSTALLS =
            counter("ft.cluster.installs.total", "Snapshots that this member got from the leader", "store");

    /** {@code ft.cluster.outages.total}. */
    public static final MeterType CLUSTER_OUTAGES =
            counter("ft.cluster.outages.total", "Times that this member lost the majority", "store");

    /** {@code ft.cluster.repairs.total}. */
    public static final MeterType CLUSTER_REPAIRS =
            counter("ft.cluster.repairs.total", "Objects and folders that were rebuilt from other members", "store");

    /** {@code ft.events.total}. */
    public static final MeterType EVENTS = counter("ft.events.total", "Events of extensions by record type", "event");

    private Catalogue() {}

    /** Returns all meter types, in the order in which the documentation lists them. */
    public static List<MeterType> all() {
        return List.of(
                INVOCATIONS,
                RETRY_CALLS,
                RETRIES,
                RETRIES_PAUSED,
                TIMEOUT_CALLS,
                TIMEOUT_DURATION,
                BREAKER_CALLS,
                BREAKER_STATE,
                BREAKER_CURRENT,
                BREAKER_OPENED,
                BULKHEAD_CALLS,
                BULKHEAD_RUNNING,
                BULKHEAD_WAITING,
                BULKHEAD_RUNNING_DURATION,
                BULKHEAD_WAITING_DURATION,
                RATE_LIMIT_CALLS,
                HEDGE_CALLS,
                HEDGE_WINS,
                BUDGET_REQUESTS,
                FAILOVERS,
                REDUNDANT_CALLS,
                INSTANCES,
                FAULTS,
                MEMBER_CALLS,
                MEMBER_DURATION,
                FAILOVER_DURATION,
                RELIABILITY_CHANGES,
                RELIABILITY_TIME,
                LOCK_CALLS,
                LOCK_WAITING_DURATION,
                LEADER,
                STORE_ENDED,
                STORE_UNAVAILABLE,
                STORE_OBJECTS,
                STORE_UNSAVED,
                STORE_CHECKPOINTS,
                STORE_PAUSE,
                STORE_RECOVERY,
                BACKUP_RUNS,
                BACKUP_DURATION,
                BACKUP_STORED,
                BACKUP_AGE,
                BACKUP_OFFSITE_AGE,
                SHIP_LAG,
                SHIP_BEHIND,
                QUORUM_MEMBER_UP,
                ATOMIC_CALLS,
                ATOMIC_OBJECTS,
                ATOMIC_DURATION,
                ATOMIC_WAITS,
                ATOMIC_WAITING_DURATION,
                ATOMIC_RECOVERED,
                CLUSTER_HEALTHY,
                CLUSTER_READY,
                CLUSTER_QUORUM,
                CLUSTER_LEADER,
                CLUSTER_TERM,
                CLUSTER_LAG,
                CLUSTER_MEMBERS,
                CLUSTER_STOPPED,
                CLUSTER_CALLS,
                CLUSTER_ELECTIONS,
                CLUSTER_INSTALLS,
                CLUSTER_OUTAGES,
                CLUSTER_REPAIRS,
                EVENTS);
    }

    /** Returns the type with a name. */
    static MeterType named(String name) {
        for (MeterType each : all()) {
            if (each.name().equals(name)) {
                return each;
            }
        }
        throw new IllegalArgumentException("no meter is named " + name);
    }

    private static MeterType counter(String name, String description, String... tags) {
        return new MeterType(name, Kind.COUNTER, Unit.NONE, List.of(tags), description);
    }

    private static MeterType gauge(String name, String description, String... tags) {
        return new MeterType(name, Kind.GAUGE, Unit.NONE, List.of(tags), description);
    }

    private static MeterType histogram(String name, String description, String... tags) {
        return new MeterType(name, Kind.HISTOGRAM, Unit.NANOSECONDS, List.of(tags), description);
    }
}
