package dev.reknit.cluster;

import java.util.function.UnaryOperator;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;

/** Corrects the replies that Ratis sends to the leader's appends. */
record AppendReplies(UnaryOperator<AppendEntriesReplyProto> correction) implements ServerInterceptor {
    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        ServerCall<Q, A> corrected = new ForwardingServerCall.SimpleForwardingServerCall<>(call) {
            @Override
            @SuppressWarnings("unchecked") // The replacement has the class of the message.
            public void sendMessage(A message) {
                super.sendMessage(
                        message instanceof AppendEntriesReplyProto reply ? (A) correction.apply(reply) : message);
            }
        };
        return next.startCall(corrected, headers);
    }
}
