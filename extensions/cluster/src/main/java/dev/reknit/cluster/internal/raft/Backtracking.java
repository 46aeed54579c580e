package dev.reknit.cluster.internal.raft;

import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.jspecify.annotations.Nullable;

/**
 * Lets the leader find where a follower's log departs from the leader's log in a logarithmic number of steps. Ratis
 * 3.3.0 goes back one entry per reply, and pauses after each reply, so a former leader with many uncommitted entries
 * would need minutes to rejoin. Going back too far is safe: the follower keeps the entries that match.
 */
record Backtracking(Supplier<RaftServer.@Nullable Division> member) {
    /** Each step goes back by this multiple of the current distance from the end of the log. */
    private static final int GROWTH = 16;

    /**
     * Lowers the next index in a follower's rejection of an append. The index is not lowered to committed entries,
     * which Ratis would reject.
     */
    AppendEntriesReplyProto correct(AppendEntriesReplyProto rejection) {
        RaftServer.Division division = member.get();
        if (division == null) {
            return rejection;
        }
        RaftLog log = division.getRaftLog();
        SnapshotInfo snapshot = division.getStateMachine().getLatestSnapshot();
        long committed = Math.max(
                Math.max(log.getLastCommittedIndex(), log.getSnapshotIndex()),
                snapshot == null ? -1 : snapshot.getIndex());
        long conflict = rejection.getNextIndex();
        long earlier = Math.max(conflict - GROWTH * (log.getNextIndex() - conflict), committed + 1);
        return earlier < conflict ? rejection.toBuilder().setNextIndex(earlier).build() : rejection;
    }
}
