package dev.reknit.cluster;

import java.util.function.LongPredicate;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;

/**
 * Lets a follower acknowledge only entries that are on its disk. Ratis 3.3.0 acknowledges a resent entry as soon as it
 * finds it in its cache, even if the write has failed or is still pending. The leader would commit it without a majority.
 *
 * @param isDurable whether the log is fsynced up to an index
 */
record DurableAcknowledgements(LongPredicate isDurable) implements ServerInterceptor {
    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        ServerCall<Q, A> checked = new ForwardingServerCall.SimpleForwardingServerCall<>(call) {
            @Override
            @SuppressWarnings("unchecked") // The replacement has the class of the message.
            public void sendMessage(A message) {
                super.sendMessage(message instanceof AppendEntriesReplyProto reply ? (A) check(reply) : message);
            }
        };
        return next.startCall(checked, headers);
    }

    /** Turns a premature acknowledgement into a request to send the entry again. */
    private AppendEntriesReplyProto check(AppendEntriesReplyProto reply) {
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
