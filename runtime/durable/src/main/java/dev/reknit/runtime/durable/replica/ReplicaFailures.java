package dev.reknit.runtime.durable.replica;

import dev.reknit.runtime.Suppressed;
import dev.reknit.runtime.redundancy.ReplicaPool.Round;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The failures during the failover of one {@link ReplicaCall}. They are reported to the pool only at the end, because
 * an exception that most replicas throw is the outcome of the call, and not the fault of any replica. Not thread-safe.
 */
final class ReplicaFailures {
    private final Round round;

    /** The failure of each replica, including those that could not be made ready for the call. */
    private final Map<Replica, Throwable> byReplica = new LinkedHashMap<>();

    /** The attempts of the replicas that got as far as running the call. */
    private final List<ReplicaAttempt> attempts = new ArrayList<>();

    ReplicaFailures(Round round, ReplicaAttempt first) {
        this.round = round;
        add(first);
    }

    void add(ReplicaAttempt failed) {
        attempts.add(failed);
        byReplica.put(failed.replica(), failureOf(failed));
    }

    void addNotReady(Replica replica, Throwable failure) {
        byReplica.put(replica, failure);
    }

    /** Returns whether more than half of all replicas have run the call, all with the same exception and message. */
    boolean hasMajorityFailedAlike(int replicas) {
        boolean isMajority = 2 * attempts.size() > replicas;
        return isMajority && countDistinctFailures() == 1;
    }

    private long countDistinctFailures() {
        return attempts.stream()
                .map(each -> String.valueOf(each.failure()))
                .distinct()
                .count();
    }

    /**
     * Returns the first attempt whose class of exception most attempts have thrown, and reports the other failures.
     * Without such an attempt, reports all failures, and throws the pool's exception.
     */
    ReplicaAttempt commonFailure() {
        for (ReplicaAttempt each : attempts) {
            Throwable common = failureOf(each);
            List<ReplicaAttempt> alike = attempts.stream()
                    .filter(other -> failureOf(other).getClass() == common.getClass())
                    .toList();
            if (!each.isRejected() && 2 * alike.size() > attempts.size()) {
                byReplica.values().stream()
                        .filter(other -> !Objects.equals(other.getMessage(), common.getMessage()))
                        .forEach(other -> Suppressed.add(common, other));
                alike.forEach(other -> byReplica.remove(other.replica()));
                report();
                return each;
            }
        }
        report();
        throw round.exhausted();
    }

    /** Counts each failure against its replica, and marks that replica as behind. */
    void report() {
        byReplica.forEach((replica, failure) -> {
            round.failed(replica.number(), failure);
            replica.fallBehind();
        });
    }

    private static Throwable failureOf(ReplicaAttempt failed) {
        return Objects.requireNonNull(failed.failure());
    }
}
