package dev.reknit.runtime.durable.replica;

import dev.reknit.ResultRejectedException;
import dev.reknit.runtime.redundancy.ReplicaPool.Round;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One vote of the replicas on the outcome of a {@link ReplicaCall}. The primary has already run the call, and the
 * <i>voters</i> are the standbys that run it next. Not thread-safe.
 *
 * <p>All attempts stay open until the last has answered, so that they can be rolled back. Scopes must nest, so the
 * voters run recursively. With two voters, the order is: run the first, run the second, count, end the second, end the
 * first, and end the primary's attempt.
 */
final class ReplicaPoll {
    private final ReplicaCall call;
    private final ReplicaSet replicas;
    private final ReplicaMethod method;
    private final Round round;
    private final List<Replica> voters;

    /** The arguments for each voter, at its index in {@link #voters}. */
    private final List<@Nullable Object[]> arguments;

    /** The attempt of the primary, followed by those of the voters that have run. */
    private final List<ReplicaAttempt> attempts = new ArrayList<>();

    private BitSet majority = new BitSet();

    /** The failure that prevented counting the votes. */
    private @Nullable Throwable countingFailure;

    ReplicaPoll(
            ReplicaCall call,
            ReplicaSet replicas,
            ReplicaMethod method,
            Round round,
            List<Replica> voters,
            List<@Nullable Object[]> arguments) {
        this.call = call;
        this.replicas = replicas;
        this.method = method;
        this.round = round;
        this.voters = voters;
        this.arguments = arguments;
    }

    List<Replica> voters() {
        return voters;
    }

    /** Runs the call on the voters, and ends all attempts. Returns the numbers of the replicas in the majority. */
    BitSet take(ReplicaAttempt ofPrimary) throws Throwable {
        runVotersWithin(ofPrimary, /* next= */ 0);
        if (countingFailure != null) {
            throw countingFailure;
        }
        return majority;
    }

    /** Runs the voters from the index {@code next} on while an attempt is open, and then ends that attempt. */
    private void runVotersWithin(ReplicaAttempt open, int next) {
        attempts.add(open);
        try {
            if (next < voters.size()) {
                Replica voter = voters.get(next);
                voter.apart(() -> runVotersWithin(call.runOnStandby(voter, arguments.get(next)), next + 1));
            } else {
                count();
            }
        } catch (Throwable failure) {
            countingFailure = failure;
            voters.forEach(Replica::fallBehind);
        }
        // Each attempt ends normally only if the primary is in the majority; otherwise all are rolled back.
        if (countingFailure == null && majority.get(replicas.primary().number())) {
            open.end();
        } else {
            open.rollBack(new ResultRejectedException(
                    method.guarded().site() + ": the primary has no majority", open.result()));
        }
    }

    private void count() throws Throwable {
        for (ReplicaAttempt each : attempts) {
            if (each.isRejected()) {
                round.failed(each.replica().number(), Objects.requireNonNull(each.failure()));
            } else {
                round.vote(each.replica().number(), each.result(), each.failure());
            }
        }
        majority = round.majority();
    }

    /** Reports the result of the vote to the pool, and marks the outvoted standbys as behind. */
    void judge() {
        round.judge(majority);
        voters.stream().filter(each -> !majority.get(each.number())).forEach(Replica::fallBehind);
    }
}
