package dev.reknit.cluster.internal.rpc;

import dev.reknit.cluster.internal.config.ClusterSettings;
import dev.reknit.cluster.internal.protocol.Peer;
import dev.reknit.cluster.internal.protocol.Wire;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.ratis.grpc.GrpcUtil;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.ClientCalls;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests to members, including this member. It never retries, since only the sender knows whether a request is
 * idempotent. The client of Ratis is unsuitable, because it reports "not the leader" even for calls that are in the log
 * and will be applied. Thread-safe.
 */
public final class Connections implements AutoCloseable {
    private final Supplier<Peer> identity;
    private final PeerService service;
    private final @Nullable SslContext tls;
    private final Map<String, ManagedChannel> channels = new ConcurrentHashMap<>();
    private volatile boolean closed;

    public Connections(ClusterSettings settings, Supplier<Peer> identity, PeerService service) {
        this.identity = identity;
        this.service = service;
        this.tls = settings.tls() == null
                ? null
                : GrpcUtil.buildSslContextForClient(settings.tls().config());
    }

    /**
     * Sends a request. {@link RequestException#of} classifies a failure of the future. A request to this member has no
     * time limit.
     */
    public CompletableFuture<byte[]> ask(Peer whom, Request request, Wire.Writer content, Duration limit) {
        Peer self = identity.get();
        byte[] envelope = service.envelope(self, whom, content);
        if (closed) {
            return CompletableFuture.failedFuture(RequestException.rejected("this member was closed"));
        } else if (whom.id().equals(self.id())) {
            return service.answer(self, request, envelope);
        }
        ManagedChannel channel = channels.computeIfAbsent(whom.address(), this::connect);
        CompletableFuture<byte[]> answer = new CompletableFuture<>();
        CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(limit.toNanos(), TimeUnit.NANOSECONDS);
        ClientCalls.asyncUnaryCall(channel.newCall(request.method(), options), envelope, new StreamObserver<>() {
            @Override
            public void onNext(byte[] bytes) {
                answer.complete(bytes);
            }

            @Override
            public void onError(Throwable failure) {
                if (request == Request.REPORT) {
                    reconnect(channel, Status.fromThrowable(failure).getCode());
                }
                answer.completeExceptionally(failure);
            }

            @Override
            public void onCompleted() {}
        });
        return answer;
    }

    /**
     * Resets a failed channel. Otherwise gRPC backs off for up to two minutes, and much longer if the other end has
     * vanished. Only failed report requests trigger a reset, since reports are polled continuously.
     */
    private static void reconnect(ManagedChannel channel, Status.Code why) {
        if (why == Status.Code.UNAVAILABLE || why == Status.Code.DEADLINE_EXCEEDED) {
            channel.enterIdle();
        }
    }

    private ManagedChannel connect(String address) {
        NettyChannelBuilder channel = NettyChannelBuilder.forTarget("dns:///" + address)
                .proxyDetector(_ -> null)
                .disableRetry()
                .directExecutor()
                .maxInboundMessageSize(Integer.MAX_VALUE);
        return (tls == null ? channel.usePlaintext() : channel.sslContext(tls)).build();
    }

    /** Closes the connections to all other addresses, such as those of departed listeners, once they are idle. */
    public void retain(Set<String> addresses) {
        channels.forEach((address, channel) -> {
            if (!addresses.contains(address) && channels.remove(address, channel)) {
                channel.shutdown();
            }
        });
    }

    public boolean isClosed() {
        return closed;
    }

    @Override
    public void close() {
        closed = true;
        channels.values().forEach(ManagedChannel::shutdownNow);
    }
}
