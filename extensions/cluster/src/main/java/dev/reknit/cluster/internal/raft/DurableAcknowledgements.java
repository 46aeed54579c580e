package dev.reknit.cluster.internal.raft;

import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.server.raftlog.RaftLog;
import org.jspecify.annotations.Nullable;

/** Ensures that a follower acknowledges exactly the entries that are durable on its disk. */
record DurableAcknowledgements(Disk disk) {
    /** The log files of this member. */
    @FunctionalInterface
    interface Disk {
        /**
         * Returns whether the log files are fsynced up to an index, and no leader of a later term than the given term
         * can have replaced entries.
         */
        boolean has(long index, long term);
    }

    /**
     * Turns a premature acknowledgement into a request to send the entry again. Ratis 3.3.0 acknowledges a resent entry
     * as soon as it finds it in its cache, even if the write has failed or is still pending. The leader would commit it
     * without a majority.
     */
    AppendEntriesReplyProto ofEntries(AppendEntriesReplyProto reply) {
        if (disk.has(reply.getMatchIndex(), reply.getTerm())) {
            return reply;
        }
        return reply.toBuilder()
                .setResult(AppendResult.INCONSISTENCY)
                .setNextIndex(reply.getMatchIndex())
                .setMatchIndex(RaftLog.INVALID_LOG_INDEX)
                .build();
    }

    /**
     * Acknowledges the entry that a heartbeat has matched. If an acknowledgement is lost with its connection, Ratis
     * 3.3.0 waits for the acknowledgement of a later entry. A new leader appends no further entry until its first entry
     * is committed, so it would never serve requests.
     *
     * @param previous the index of the matched entry; null if the heartbeat names none
     */
    AppendEntriesReplyProto ofHeartbeat(AppendEntriesReplyProto reply, @Nullable Long previous) {
        return previous != null && disk.has(previous, reply.getTerm())
                ? reply.toBuilder().setMatchIndex(previous).build()
                : reply;
    }
}
