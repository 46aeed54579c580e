package dev.reknit.cluster.internal.raft;

import dev.reknit.cluster.internal.protocol.Committed;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;

/**
 * Advances a follower's commit index to that of the leader. Ratis 3.3.0 passes the index on only with the next entry or
 * heartbeat, and may lose the heartbeat that a read triggers.
 *
 * <p>An entry of the reported term comes from that term's leader, whose log has all entries that were committed by then.
 * If the follower has such an entry at or below the reported index, Raft's log matching property makes that entry and
 * all earlier ones the committed entries.
 */
final class FollowerCommits {
    private static final String IMPLEMENTATION = "org.apache.ratis.server.impl.";

    private final Method state;

    /** Unlike the public method of {@link RaftLog}, this one wakes the thread that applies entries. */
    private final Method update;

    FollowerCommits(ClassLoader ratis) throws ReflectiveOperationException {
        state = Class.forName(IMPLEMENTATION + "RaftServerImpl", false, ratis).getDeclaredMethod("getState");
        update = state.getReturnType().getDeclaredMethod("updateCommitIndex", long.class, long.class, boolean.class);
        state.setAccessible(true);
        update.setAccessible(true);
    }

    /** Commits those entries up to the leader's commit index that are on the follower's disk. */
    void advance(RaftServer.Division follower, Committed leader) {
        RaftLog log = follower.getRaftLog();
        long index = Math.min(leader.index(), log.getFlushIndex());
        try {
            if (index > log.getLastCommittedIndex() && log.contains(TermIndex.valueOf(leader.term(), index))) {
                Object _ = update.invoke(state.invoke(follower), index, leader.term(), false);
            }
        } catch (InvocationTargetException | IllegalArgumentException | IllegalStateException closed) {
            // Ratis throws these if the log was closed meanwhile. The restarted server asks the leader again.
        } catch (IllegalAccessException impossible) {
            throw new IllegalStateException(impossible);
        }
    }
}
