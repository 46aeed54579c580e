package dev.reknit.cluster.internal.raft;

import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.jspecify.annotations.Nullable;

/**
 * Lets the leader find where a follower's log departs from its own in a logarithmic number of steps. Ratis 3.3.0 goes
 * back one entry per reply, and pauses after each, so a former leader with many uncommitted entries would stay out for
 * minutes. Going back too far is safe: the follower keeps the entries that match.
 */
record Backtracking(Supplier<RaftServer.@Nullable Division> member) {
    /** Each step goes back by this multiple of the current distance from the end of the log. */
    private static final int GROWTH = 16;

    /** Moves the index in a rejection back, but not to entries that Ratis would reject as committed. */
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
