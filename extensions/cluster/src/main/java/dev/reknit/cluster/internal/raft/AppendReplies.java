package dev.reknit.cluster.internal.raft;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;

/** Corrects the replies that Ratis sends to the leader's appends. */
record AppendReplies(Backtracking backtracking, DurableAcknowledgements acknowledgements) implements ServerInterceptor {
    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        Map<Long, Long> heartbeats = new ConcurrentHashMap<>(); // The previous log index of each heartbeat, by call id.
        ServerCall<Q, A> corrected = new ForwardingServerCall.SimpleForwardingServerCall<>(call) {
            @Override
            @SuppressWarnings("unchecked") // The corrected reply has the same class as the original message.
            public void sendMessage(A message) {
                super.sendMessage(
                        message instanceof AppendEntriesReplyProto reply ? (A) correct(reply, heartbeats) : message);
            }
        };
        return new ForwardingServerCallListener.SimpleForwardingServerCallListener<>(
                next.startCall(corrected, headers)) {
            @Override
            public void onMessage(Q message) {
                if (message instanceof AppendEntriesRequestProto request
                        && request.getEntriesCount() == 0
                        && request.hasPreviousLog()) {
                    heartbeats.put(
                            request.getServerRequest().getCallId(),
                            request.getPreviousLog().getIndex());
                }
                super.onMessage(message);
            }
        };
    }

    private AppendEntriesReplyProto correct(AppendEntriesReplyProto reply, Map<Long, Long> heartbeats) {
        Long previous =
                reply.getIsHearbeat() ? heartbeats.remove(reply.getServerReply().getCallId()) : null;
        return switch (reply.getResult()) {
            case INCONSISTENCY -> backtracking.correct(reply);
            case SUCCESS ->
                reply.getIsHearbeat()
                        ? acknowledgements.ofHeartbeat(reply, previous)
                        : acknowledgements.ofEntries(reply);
            default -> reply;
        };
    }
}
