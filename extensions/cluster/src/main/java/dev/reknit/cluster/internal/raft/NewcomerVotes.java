package dev.reknit.cluster.internal.raft;

import java.io.IOException;
import java.util.List;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;

/**
 * Lets the second member of a cluster vote although it has missed the end of its admission. In Ratis 3.3.0, a new member
 * rejects vote requests until it receives a heartbeat as a voter. If the first member loses its leadership before that,
 * it needs the second member's vote to send the heartbeat, and both would wait forever.
 *
 * <p>A vote request for this member's id proves that the candidate's log lists it as a voter. This class therefore
 * supplies the missed heartbeat, which changes neither the term, the log nor the commit index. Ratis then decides the
 * vote by its usual rules.
 */
record NewcomerVotes(Supplier<RaftServer.@Nullable Division> member) implements ServerInterceptor {
    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        return new ForwardingServerCallListener.SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
            @Override
            public void onMessage(Q message) {
                if (message instanceof RequestVoteRequestProto vote) {
                    enableVoting(vote.getServerRequest());
                }
                super.onMessage(message);
            }
        };
    }

    private void enableVoting(RaftRpcRequestProto request) {
        RaftServer.Division division = member.get();
        if (division == null
                || division.getInfo().getLifeCycleState() != LifeCycle.State.STARTING
                || !division.getId().toByteString().equals(request.getReplyId())
                || !isFromOnlyOtherVoter(request, division)) {
            return;
        }
        try {
            var _ = division.getRaftServer()
                    .appendEntries(AppendEntriesRequestProto.newBuilder()
                            .setServerRequest(request)
                            .setLeaderTerm(division.getInfo().getCurrentTerm())
                            .setLeaderCommit(RaftLog.INVALID_LOG_INDEX)
                            .setInitializing(false)
                            .build());
        } catch (IOException notReady) {
            // Ratis has logged the failure. It rejects the vote request too, and the candidate asks again.
        }
    }

    private static boolean isFromOnlyOtherVoter(RaftRpcRequestProto request, RaftServer.Division division) {
        return division.getRaftConf().getAllPeers().stream()
                .filter(each -> !each.getId().equals(division.getId()))
                .map(each -> each.getId().toByteString())
                .toList()
                .equals(List.of(request.getRequestorId()));
    }
}
