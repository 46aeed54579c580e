package dev.reknit.runtime.durable.replica;

import dev.reknit.ResultRejectedException;
import dev.reknit.runtime.encoding.compare.StateImage;
import dev.reknit.runtime.state.UndoLog;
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
    private final List<Replica> voters;

    /** The arguments for each voter, at its index in {@link #voters}. */
    private final List<@Nullable Object[]> arguments = new ArrayList<>();

    /** The attempt of the primary, followed by those of the voters that have run. */
    private final List<ReplicaAttempt> attempts = new ArrayList<>();

    private BitSet majority = new BitSet();

    /** The failure that prevented counting the votes. */
    private @Nullable Throwable countingFailure;

    /**
     * Gives each voter its own arguments.
     *
     * @param image the primary's state with the arguments, if they refer to it; otherwise null
     */
    ReplicaPoll(ReplicaCall call, List<Replica> voters, ReplicaArguments copies, @Nullable StateImage image) {
        this.call = call;
        this.voters = voters;
        // Copy outside of the scope, because inside it the copies would count as changes of the primary.
        UndoLog.apart(
                () -> this.voters.forEach(each -> arguments.add(image == null ? copies.copy() : each.load(image))));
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
                voters.get(next)
                        .apart(() ->
                                runVotersWithin(call.runOnStandby(voters.get(next), arguments.get(next)), next + 1));
            } else {
                count();
            }
        } catch (Throwable failure) {
            countingFailure = failure;
            voters.forEach(Replica::fallBehind);
        }
        // Each attempt ends normally only if the primary is in the majority; otherwise all are rolled back.
        if (countingFailure == null && majority.get(call.replicas().primary().number())) {
            open.end();
        } else {
            open.rollBack(new ResultRejectedException(
                    call.method().guarded().site() + ": the primary has no majority", open.result()));
        }
    }

    private void count() throws Throwable {
        for (ReplicaAttempt each : attempts) {
            if (each.isRejected()) {
                call.round().failed(each.replica().number(), Objects.requireNonNull(each.failure()));
            } else {
                call.round().vote(each.replica().number(), each.result(), each.failure());
            }
        }
        majority = call.round().majority();
    }

    /** Reports the result of the vote to the pool, and marks the outvoted standbys as behind. */
    void judge() {
        call.round().judge(majority);
        voters.stream().filter(each -> !majority.get(each.number())).forEach(Replica::fallBehind);
    }
}
