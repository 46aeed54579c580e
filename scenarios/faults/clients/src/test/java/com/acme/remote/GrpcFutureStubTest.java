package com.acme.remote;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.util.concurrent.ListenableFuture;
import dev.reknit.Bulkhead;
import dev.reknit.Classify;
import dev.reknit.Idempotent;
import dev.reknit.Retry;
import dev.reknit.Timeout;
import dev.reknit.TimeoutException;
import dev.reknit.runtime.classify.GrpcFailures;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.VirtualTime;
import io.grpc.CallOptions;
import io.grpc.InsecureServerCredentials;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The policies follow the future of a gRPC stub by its listener, while a real server fails and hangs. */
@ReknitTest
@Tag("integration")
@org.junit.jupiter.api.Timeout(60)
class GrpcFutureStubTest {
    private static final MethodDescriptor.Marshaller<String> TEXT = new MethodDescriptor.Marshaller<>() {
        @Override
        public InputStream stream(String value) {
            return new ByteArrayInputStream(value.getBytes(UTF_8));
        }

        @Override
        public String parse(InputStream stream) {
            try {
                return new String(stream.readAllBytes(), UTF_8);
            } catch (IOException broken) {
                throw new UncheckedIOException(broken);
            }
        }
    };
    private static final MethodDescriptor<String, String> GET = MethodDescriptor.newBuilder(TEXT, TEXT)
            .setType(MethodDescriptor.MethodType.UNARY)
            .setFullMethodName("Stock/Get")
            .build();

    /** The requests that have reached the server, which hang until the test answers them. */
    private final BlockingQueue<StreamObserver<String>> requests = new LinkedBlockingQueue<>();

    private final Semaphore cancellations = new Semaphore(0);
    private Server server;
    private ManagedChannel channel;
    private Client client;

    @Classify(GrpcFailures.class)
    @Idempotent
    static class Client {
        private final ManagedChannel channel;
        private volatile ListenableFuture<String> attempt;

        Client(ManagedChannel channel) {
            this.channel = channel;
        }

        @Retry(maxRetries = 1, delay = 100, jitter = 0, maxDuration = 0)
        @Timeout(1_000)
        @Bulkhead(value = 1, waitingTaskQueue = 0)
        ListenableFuture<String> get() {
            attempt = ClientCalls.futureUnaryCall(channel.newCall(GET, CallOptions.DEFAULT), "");
            return attempt;
        }
    }

    @BeforeEach
    void start() throws IOException {
        server = NettyServerBuilder.forAddress(
                        new InetSocketAddress("127.0.0.1", 0), InsecureServerCredentials.create())
                .addService(ServerServiceDefinition.builder("Stock")
                        .addMethod(GET, ServerCalls.asyncUnaryCall((request, response) -> {
                            ((ServerCallStreamObserver<String>) response).setOnCancelHandler(cancellations::release);
                            requests.add(response);
                        }))
                        .build())
                .build()
                .start();
        channel = NettyChannelBuilder.forAddress("127.0.0.1", server.getPort())
                .proxyDetector(address -> null)
                .usePlaintext()
                .build();
        client = new Client(channel);
    }

    @AfterEach
    void stop() {
        channel.shutdownNow();
        server.shutdownNow();
    }

    @Test
    void serverFailsOnce_callIsRetriedWithoutPolling(VirtualTime time) throws Exception {
        ListenableFuture<String> result = client.get();
        assertThat(time.pending()).containsExactly(Duration.ofSeconds(1));

        fail(Status.UNAVAILABLE, time);
        assertThat(time.pending()).containsExactly(Duration.ofMillis(100));
        time.advance(Duration.ofMillis(100));
        answer(time);

        assertThat(result.get()).isEqualTo("ok");
        assertThat(time.pending()).isEmpty();
    }

    @Test
    void serverRejectsTheRequest_callerGetsItsStatus(VirtualTime time) throws Exception {
        ListenableFuture<String> result = client.get();

        fail(Status.NOT_FOUND, time);

        assertThatThrownBy(result::get)
                .cause()
                .isInstanceOf(StatusRuntimeException.class)
                .hasMessage("NOT_FOUND");
        assertThat(time.pending()).isEmpty();
    }

    @Test
    void serverHangs_eachAttemptIsCancelledAtItsTimeout(VirtualTime time) throws Exception {
        ListenableFuture<String> result = client.get();

        for (int attempt = 0; attempt < 2; attempt++) {
            requests.take();
            time.advance(Duration.ofMillis(1_100));
            cancellations.acquire();
        }

        assertThatThrownBy(result::get).cause().isInstanceOf(TimeoutException.class);
        assertThat(time.pending()).isEmpty();
    }

    @Test
    void callerCancels_serverSeesItAndThePermitIsFree(VirtualTime time) throws Exception {
        ListenableFuture<String> hanging = client.get();
        requests.take();

        hanging.cancel(true);
        cancellations.acquire();
        assertThat(time.pending()).isEmpty();

        ListenableFuture<String> next = client.get();
        answer(time);
        assertThat(next.get()).isEqualTo("ok");
    }

    private void fail(Status status, VirtualTime time) throws InterruptedException {
        respond(response -> response.onError(status.asException()), time);
    }

    private void answer(VirtualTime time) throws InterruptedException {
        respond(
                response -> {
                    response.onNext("ok");
                    response.onCompleted();
                },
                time);
    }

    /** Ends the next request, and lets the policies see that. Guava runs listeners in the order of their addition. */
    private void respond(Consumer<StreamObserver<String>> ending, VirtualTime time) throws InterruptedException {
        StreamObserver<String> response = requests.take();
        CountDownLatch notified = new CountDownLatch(1);
        client.attempt.addListener(notified::countDown, Runnable::run);
        ending.accept(response);
        notified.await();
        time.advance(Duration.ZERO);
    }
}
