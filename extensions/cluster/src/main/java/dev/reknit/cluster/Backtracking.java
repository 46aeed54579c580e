package dev.reknit.cluster;

import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;

/**
 * Lets the leader find where a follower's log departs from its own in a logarithmic number of steps. Ratis 3.3.0 goes
 * back one entry per reply, and pauses after each, so a former leader with many uncommitted entries would stay out for
 * minutes. Going back too far is safe: the follower keeps the entries that match.
 *
 * @param nextIndex the end of this member's log
 */
record Backtracking(LongSupplier nextIndex) implements UnaryOperator<AppendEntriesReplyProto> {
    /** Each step is this many times the distance from the end of the log. */
    private static final int GROWTH = 16;

    @Override
    public AppendEntriesReplyProto apply(AppendEntriesReplyProto reply) {
        if (reply.getResult() != AppendResult.INCONSISTENCY) {
            return reply;
        }
        long conflict = reply.getNextIndex();
        long earlier = Math.max(conflict - GROWTH * (nextIndex.getAsLong() - conflict), reply.getFollowerCommit() + 1);
        return earlier < conflict ? reply.toBuilder().setNextIndex(earlier).build() : reply;
    }
}
