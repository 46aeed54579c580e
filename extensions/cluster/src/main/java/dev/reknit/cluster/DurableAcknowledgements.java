package dev.reknit.cluster;

import java.util.function.LongPredicate;
import java.util.function.UnaryOperator;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.server.raftlog.RaftLog;

/**
 * Lets a follower acknowledge only entries that are on its disk. Ratis 3.3.0 acknowledges a resent entry as soon as it
 * finds it in its cache, even if the write has failed or is still pending. The leader would commit it without a majority.
 *
 * @param isDurable whether the log is fsynced up to an index
 */
record DurableAcknowledgements(LongPredicate isDurable) implements UnaryOperator<AppendEntriesReplyProto> {
    /** Turns a premature acknowledgement into a request to send the entry again. */
    @Override
    public AppendEntriesReplyProto apply(AppendEntriesReplyProto reply) {
        if (reply.getResult() != AppendResult.SUCCESS
                || reply.getIsHearbeat()
                || isDurable.test(reply.getMatchIndex())) {
            return reply;
        }
        return reply.toBuilder()
                .setResult(AppendResult.INCONSISTENCY)
                .setNextIndex(reply.getMatchIndex())
                .setMatchIndex(RaftLog.INVALID_LOG_INDEX)
                .build();
    }
}
