package dev.reknit.cluster.internal.rpc;

import dev.reknit.cluster.internal.protocol.Peer;
import dev.reknit.cluster.internal.protocol.Wire;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.proto.RaftProtos;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.ServerCalls;

/**
 * Receives the messages of other members. It answers {@link Request}s, and rejects Raft messages that are meant for an
 * earlier member at this address, because Ratis would otherwise acknowledge entries and vote in that member's name.
 */
public final class PeerService {
    private final String store;
    private final Map<Request, Wire.Reader<CompletableFuture<byte[]>>> answers = new ConcurrentHashMap<>();

    public PeerService(String store) {
        this.store = store;
    }

    /** Registers the handler of a request. It may block, or throw {@link RequestException}. */
    public void on(Request request, Wire.Reader<byte[]> answer) {
        onLater(request, from -> CompletableFuture.completedFuture(answer.read(from)));
    }

    public void onLater(Request request, Wire.Reader<CompletableFuture<byte[]>> answer) {
        answers.put(request, answer);
    }

    /** Encodes a request with its store, sender and receiver. */
    byte[] envelope(Peer sender, Peer receiver, Wire.Writer content) {
        return Wire.bytes(to -> {
            to.writeUTF(store);
            to.writeUTF(sender.id());
            to.writeUTF(receiver.id());
            content.write(to);
        });
    }

    /** Passes the content of an {@link #envelope} to its handler, if it is addressed to this member. */
    CompletableFuture<byte[]> answer(Peer self, Request request, byte[] envelope) {
        try {
            return Wire.read(envelope, from -> {
                String meantStore = from.readUTF();
                String sender = from.readUTF();
                String meant = from.readUTF();
                if (!meantStore.equals(store) || !(meant.equals(self.id()) || meant.equals(self.name()))) {
                    throw RequestException.retryable(Peer.name(sender) + " has reached member " + self.id()
                            + " of store " + store + " instead of " + meant + " of store " + meantStore);
                }
                return Objects.requireNonNull(answers.get(request)).read(from);
            });
        } catch (RuntimeException failure) {
            return CompletableFuture.failedFuture(failure);
        }
    }

    /** Adds this service to the gRPC server of a member. */
    public NettyServerBuilder serve(Peer self, NettyServerBuilder server) {
        ServerServiceDefinition.Builder methods = ServerServiceDefinition.builder(Request.SERVICE);
        for (Request each : Request.values()) {
            methods.addMethod(each.method(), ServerCalls.asyncUnaryCall((envelope, reply) -> {
                var _ = answer(self, each, envelope).whenComplete((answer, failure) -> {
                    if (failure == null) {
                        reply.onNext(answer);
                        reply.onCompleted();
                    } else {
                        reply.onError(RequestException.of(failure).status().asException());
                    }
                });
            }));
        }
        return server.addService(methods.build()).intercept(new OnlyFor(ByteString.copyFromUtf8(self.id())));
    }

    private record OnlyFor(ByteString id) implements ServerInterceptor {
        @Override
        public <Q, A> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
            return new ForwardingServerCallListener.SimpleForwardingServerCallListener<>(
                    next.startCall(call, headers)) {
                private boolean refused;

                @Override
                public void onMessage(Q message) {
                    if (!refused && !receiver(message).equals(id)) {
                        refused = true;
                        call.close(
                                RequestException.rejected("another member has this address now")
                                        .status(),
                                new Metadata());
                    }
                    if (!refused) {
                        super.onMessage(message);
                    }
                }

                @Override
                public void onHalfClose() {
                    if (!refused) {
                        super.onHalfClose();
                    }
                }
            };
        }

        private ByteString receiver(Object message) {
            if (message instanceof RaftProtos.AppendEntriesRequestProto append) {
                return append.getServerRequest().getReplyId();
            } else if (message instanceof RaftProtos.RequestVoteRequestProto vote) {
                return vote.getServerRequest().getReplyId();
            } else if (message instanceof RaftProtos.InstallSnapshotRequestProto install) {
                return install.getServerRequest().getReplyId();
            }
            return id;
        }
    }
}
