package com.acme.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.reknit.Verdict;
import dev.reknit.runtime.classify.GrpcFailures;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.InsecureServerCredentials;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A running gRPC call ends with {@code CANCELLED} for several reasons, of which only a reset is transient. */
@Timeout(60)
@Tag("integration")
class GrpcResetTest {
    private static final MethodDescriptor.Marshaller<String> EMPTY = new MethodDescriptor.Marshaller<>() {
        @Override
        public InputStream stream(String value) {
            return InputStream.nullInputStream();
        }

        @Override
        public String parse(InputStream stream) {
            return "";
        }
    };
    private static final MethodDescriptor<String, String> GET = MethodDescriptor.newBuilder(EMPTY, EMPTY)
            .setType(MethodDescriptor.MethodType.UNARY)
            .setFullMethodName("Stock/Get")
            .build();

    private Server server;
    private ManagedChannel channel;
    private ClientCall<String, String> call;
    private Future<String> result;
    private StreamObserver<String> response;

    @BeforeEach
    void startCall() throws Exception {
        CompletableFuture<StreamObserver<String>> received = new CompletableFuture<>();
        server = NettyServerBuilder.forAddress(
                        new InetSocketAddress("127.0.0.1", 0), InsecureServerCredentials.create())
                .addService(ServerServiceDefinition.builder("Stock")
                        .addMethod(GET, ServerCalls.asyncUnaryCall((request, observer) -> received.complete(observer)))
                        .build())
                .build()
                .start();
        channel = NettyChannelBuilder.forAddress("127.0.0.1", server.getPort())
                .proxyDetector(address -> null)
                .usePlaintext()
                .build();
        call = channel.newCall(GET, CallOptions.DEFAULT);
        result = ClientCalls.futureUnaryCall(call, "");
        response = received.get();
    }

    @AfterEach
    void stop() {
        channel.shutdownNow();
        server.shutdownNow();
    }

    private Verdict verdictOfCancellation() {
        return verdictOf(Status.Code.CANCELLED);
    }

    private Verdict verdictOf(Status.Code... codes) {
        Throwable failure = catchThrowable(result::get).getCause();
        assertThat(Status.fromThrowable(failure).getCode()).as("%s", failure).isIn(List.of(codes));
        return new GrpcFailures().classify(failure);
    }

    @Test
    void serverStops_isTransient() {
        server.shutdownNow();
        // The client sees either the reset of its stream, or first the end of the connection.
        assertThat(verdictOf(Status.Code.CANCELLED, Status.Code.UNAVAILABLE)).isEqualTo(Verdict.TRANSIENT);
    }

    @Test
    void callerCancels_isAnAnswer() {
        call.cancel("no longer needed", null);
        assertThat(verdictOfCancellation()).isEqualTo(Verdict.ANSWER);
    }

    @Test
    void serverForwardsTheResetOfItsOwnCall_isAnAnswer() {
        response.onError(
                Status.CANCELLED.withDescription("RST_STREAM closed stream").asException());
        assertThat(verdictOfCancellation()).isEqualTo(Verdict.ANSWER);
    }

    @Test
    void serverAnswersWithTheCode_isAnAnswer() {
        response.onError(
                Status.CANCELLED.withDescription("the order was cancelled").asException());
        assertThat(verdictOfCancellation()).isEqualTo(Verdict.ANSWER);
    }
}
